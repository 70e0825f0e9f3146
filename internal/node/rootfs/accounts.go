package rootfs

import (
	"slices"
	"strconv"
	"strings"
)

// The columns of /etc/passwd. Those of /etc/group begin in the same way.
const (
	nameColumn  = 0
	idColumn    = 2
	groupColumn = 3
	homeColumn  = 5
)

// accountFiles returns /etc/passwd and /etc/group for an image, in which every account except root has [UserID]. The user's account comes
// first, so that ID has its name.
func accountFiles(root, user string) map[string]string {
	id := strconv.Itoa(UserID)
	name, _, _ := strings.Cut(user, ":")
	passwd, _ := ReadFile(root, "/etc/passwd") // an image need not have accounts
	group, _ := ReadFile(root, "/etc/group")

	// An image that names no user runs as root, and its programs expect root's home directory.
	users := mergeAccounts(string(passwd), name, []string{"node", "x", id, id, "", "/root", "/bin/sh"}, idColumn, groupColumn)
	groups := mergeAccounts(string(group), users[0][nameColumn], []string{"node", "x", id, ""}, idColumn)
	return map[string]string{"/etc/passwd": joinAccounts(users), "/etc/group": joinAccounts(groups)}
}

// mergeAccounts parses a file of accounts, and sets the IDs in some columns. The first result is the wanted account, or else fallback.
func mergeAccounts(text, wanted string, fallback []string, idColumns ...int) [][]string {
	accounts := [][]string{fallback}
	for line := range strings.Lines(text) {
		fields := strings.Split(strings.TrimSpace(line), ":")
		if len(fields) != len(fallback) {
			continue
		}
		if fields[idColumn] == "0" {
			accounts = append(accounts, fields)
			continue
		}

		isWanted := slices.Contains([]string{fields[nameColumn], fields[idColumn]}, wanted)
		for _, column := range idColumns {
			fields[column] = strconv.Itoa(UserID)
		}
		if isWanted {
			accounts[0] = fields
		} else {
			accounts = append(accounts, fields)
		}
	}
	return accounts
}

func joinAccounts(accounts [][]string) string {
	var text strings.Builder
	for _, fields := range accounts {
		text.WriteString(strings.Join(fields, ":") + "\n")
	}
	return text.String()
}

// Home returns the home directory of the only user, in a root directory that has been mounted.
func Home(root string) string {
	passwd, _ := ReadFile(root, "/etc/passwd")
	first, _, _ := strings.Cut(string(passwd), "\n")
	if fields := strings.Split(first, ":"); len(fields) > homeColumn {
		return fields[homeColumn]
	}
	return "/"
}
