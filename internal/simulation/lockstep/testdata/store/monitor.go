package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"time"
)

const (
	monitorPort     = ":7000"
	monitorInterval = 50 * time.Millisecond
)

// startMonitors logs what a server can notice of faults. A healthy cluster logs nothing once all nodes have started.
func startMonitors(peers []string) {
	go watchClocks()
	go serveEcho(must(net.Listen("tcp", monitorPort)))
	gossip := must(net.ListenPacket("udp", monitorPort))
	go receiveGossip(gossip)
	for _, peer := range peers {
		go sendGossip(gossip, peer)
		go watchEcho(peer)
	}
}

func watchClocks() {
	for {
		start := time.Now()
		time.Sleep(monitorInterval)
		now := time.Now()

		elapsed := now.Sub(start)
		if late := elapsed - monitorInterval; late > time.Second {
			log.Print("a timer was late by ", late.Round(time.Second))
		}
		if jump := now.Round(0).Sub(start.Round(0)) - elapsed; jump.Abs() > time.Second {
			log.Print("the wall clock jumped by ", jump.Round(time.Second))
		}
	}
}

func sendGossip(conn net.PacketConn, peer string) {
	address := must(net.ResolveUDPAddr("udp", peer+monitorPort))
	for sequence := 1; ; sequence++ {
		_, _ = conn.WriteTo(fmt.Appendln(nil, *name, sequence), address)
		time.Sleep(monitorInterval)
	}
}

func receiveGossip(conn net.PacketConn) {
	latest := map[string]int{}
	buffer := make([]byte, 100)
	for {
		n, _, err := conn.ReadFrom(buffer)
		check(err)
		var peer string
		var sequence int
		must(fmt.Sscan(string(buffer[:n]), &peer, &sequence))

		if missed := sequence - latest[peer] - 1; latest[peer] > 0 && missed > 0 {
			log.Printf("missed %d datagrams from %s", missed, peer)
		}
		latest[peer] = max(latest[peer], sequence)
	}
}

func serveEcho(listener net.Listener) {
	for {
		conn := must(listener.Accept())
		go func() {
			defer conn.Close()
			_, _ = io.Copy(conn, conn)
		}()
	}
}

func watchEcho(peer string) {
	wasConnected := false
	for {
		conn, err := net.Dial("tcp", peer+monitorPort)
		if err == nil {
			wasConnected = true
			err = echoUntilError(conn, peer)
		}
		if wasConnected {
			log.Printf("echo from %s failed: %v", peer, err)
		}
		time.Sleep(monitorInterval)
	}
}

func echoUntilError(conn net.Conn, peer string) error {
	defer conn.Close()
	message := make([]byte, 4096)
	for {
		start := time.Now()
		if _, err := conn.Write(message); err != nil {
			return err
		}
		if _, err := io.ReadFull(conn, message); err != nil {
			return err
		}
		if took := time.Since(start); took > 150*time.Millisecond {
			log.Printf("echo from %s took %d ms", peer, took.Milliseconds())
		}
		time.Sleep(monitorInterval)
	}
}
