// Package subprocess keeps the commands that capsize runs on the host from outliving it.
package subprocess
