// Package postgres talks to PostgreSQL, and to other servers that speak its protocol.
package postgres
