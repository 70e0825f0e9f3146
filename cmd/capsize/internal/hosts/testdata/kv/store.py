values = {}
