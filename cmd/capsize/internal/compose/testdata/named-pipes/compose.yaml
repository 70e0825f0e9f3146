services:
  redis:
    build: .
