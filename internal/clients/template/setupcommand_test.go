package template

import (
	"slices"
	"testing"
)

func TestCommandsKeepTheirPlaceAmongTheRequests(t *testing.T) {
	const requests = "POST /users {\n  \"name\": \"a\"\n}\n"
	rest, commands := CutCommands("in api: ./migrate\n./seed\n"+requests+"in db:\n  psql -c 'UPDATE users SET admin = true'\nPOST /login", HTTP)

	want := []SetupCommand{{"api", "./migrate\n./seed", 0}, {"db", "psql -c 'UPDATE users SET admin = true'", 1}}
	if rest != requests+"POST /login" || !slices.Equal(commands, want) {
		t.Errorf("got %q and %+v", rest, commands)
	}

	const script = "cat <<END\nin short: text\nEND"
	if rest, commands := CutCommands(script, HTTP); rest != script || commands != nil {
		t.Errorf("a script became %q and %+v", rest, commands)
	}
}
