package main

import (
	"io"
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// The kubelet and four sidecars connect. A sidecar exits if it gets no answer within a second, and on a busy machine the test needs
// longer than that to open a connection.
const expectedClients = 5

// proxy pairs each CSI client with one of the ten connections that the test opens in advance through port forwarding.
func proxy(address string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	drivers := make([]net.Conn, expectedClients)
	for i := range drivers {
		if drivers[i], err = listener.Accept(); err != nil {
			return err
		}
	}
	clients, err := listenOnSocket()
	if err != nil {
		return err
	}
	for {
		client, err := clients.Accept()
		if err != nil {
			return err
		}
		for len(drivers) == 0 || closeIfEnded(drivers[0]) {
			if len(drivers) > 0 {
				drivers = drivers[1:]
				continue
			}
			driver, err := listener.Accept()
			if err != nil {
				return err
			}
			drivers = append(drivers, driver)
		}
		// Clients that gave up must not use up the connections, or their retries would never find one.
		if closeIfEnded(client) {
			continue
		}
		go forward(client, drivers[0])
		go forward(drivers[0], client)
		drivers = drivers[1:]
	}
}

// closeIfEnded closes a connection whose peer has closed it, even if there is unread data.
func closeIfEnded(connection net.Conn) (ended bool) {
	if raw, err := connection.(syscall.Conn).SyscallConn(); err == nil {
		raw.Control(func(fd uintptr) {
			count, _ := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLRDHUP}}, 0)
			ended = count > 0
		})
	}
	if ended {
		connection.Close()
	}
	return ended
}

func forward(to, from net.Conn) {
	defer to.Close()
	io.Copy(to, from)
}
