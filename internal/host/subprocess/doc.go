// Package subprocess keeps the commands that capsize runs on the host, and their temporary directories, from outliving it.
package subprocess
