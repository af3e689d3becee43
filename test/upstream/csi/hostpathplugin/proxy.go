package main

import (
	"io"
	"net"
)

// proxy pairs each CSI client with one of the connections that the test opens in advance through port forwarding.
func proxy(clients net.Listener, address string) error {
	drivers, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	for {
		client, err := clients.Accept()
		if err != nil {
			return err
		}
		driver, err := drivers.Accept()
		if err != nil {
			return err
		}
		go forward(client, driver)
		go forward(driver, client)
	}
}

func forward(to, from net.Conn) {
	defer to.Close()
	io.Copy(to, from)
}
