package resolver

import (
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/net/dns/dnsmessage"
)

// Relay returns the response to a query in a container. It passes the query to Docker's DNS server, which knows only the first address of
// each node, and corrects the response. search has the domains that the container's resolver appends to a name that does not exist.
func (v View) Relay(query []byte, search []string, askDocker func(query []byte) ([]byte, error)) ([]byte, error) {
	var message dnsmessage.Message
	if err := message.Unpack(query); err != nil || len(message.Questions) != 1 {
		return askDocker(query)
	}
	question := message.Questions[0]
	name, exists := v.nameInDocker(question.Name)
	if !exists || v.isSearchForAbsentNode(question.Name, search) {
		message.Response = true
		message.RecursionAvailable = true
		message.RCode = dnsmessage.RCodeNameError
		return message.Pack()
	}
	message.Questions[0].Name = name
	query, err := message.Pack()
	if err != nil {
		return nil, err
	}

	response, err := askDocker(query)
	if err != nil {
		return nil, err
	}
	if err := message.Unpack(response); err != nil {
		return nil, err
	}

	hadAnswers := len(message.Answers) > 0
	message.Questions = []dnsmessage.Question{question}
	message.Answers = v.translateAnswers(message.Answers, name, question.Name)
	if hadAnswers && len(message.Answers) == 0 {
		message.RCode = dnsmessage.RCodeNameError
	}
	return message.Pack()
}

// isSearchForAbsentNode reports whether a name is that of a node that is away, in a search domain. Docker would pass it to the host's
// resolver, which may know a real machine of that name.
func (v View) isSearchForAbsentNode(name dnsmessage.Name, search []string) bool {
	node, domain, _ := strings.Cut(strings.TrimSuffix(name.String(), "."), ".")
	isDomain := func(other string) bool { return strings.EqualFold(domain, strings.TrimSuffix(other, ".")) }
	isAbsent := func(m Move) bool { return m.IsAway && strings.EqualFold(m.Node, node) }
	return domain != "" && slices.ContainsFunc(search, isDomain) && slices.ContainsFunc(v.Moves, isAbsent)
}

// nameInDocker returns the name under which Docker has the records of a name. Only the names of reverse lookups differ, and those of the
// addresses that a node has left do not exist.
func (v View) nameInDocker(name dnsmessage.Name) (_ dnsmessage.Name, exists bool) {
	isAsked := func(address netip.Addr) bool { return strings.EqualFold(name.String(), reverseName(address.As4())+".") }
	if !strings.HasSuffix(strings.ToLower(name.String()), ".in-addr.arpa.") {
		return name, true
	}
	for _, m := range v.Moves {
		if slices.ContainsFunc(m.Addresses, isAsked) {
			_, resolves := v.translate(m.Current)
			return dnsmessage.MustNewName(reverseName(m.First().As4()) + "."), resolves && isAsked(m.Current)
		}
	}
	return name, true
}

func (v View) translateAnswers(answers []dnsmessage.Resource, inDocker, asked dnsmessage.Name) (kept []dnsmessage.Resource) {
	for _, answer := range answers {
		answer.Header.TTL = min(answer.Header.TTL, shortTTLSeconds)
		if answer.Header.Name.String() == inDocker.String() {
			answer.Header.Name = asked
		}
		if record, isAddress := answer.Body.(*dnsmessage.AResource); isAddress {
			address, resolves := v.translate(netip.AddrFrom4(record.A))
			if !resolves {
				continue
			}
			record.A = address.As4()
		}
		kept = append(kept, answer)
	}
	return kept
}
