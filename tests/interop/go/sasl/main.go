// Command sasl authenticates to a broker with franz-go: sasl BOOTSTRAP MECHANISM USER PASSWORD. It prints the number of
// brokers, or the error.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func mechanism(name, user, password string) sasl.Mechanism {
	auth := scram.Auth{User: user, Pass: password}
	switch name {
	case "SCRAM-SHA-256":
		return auth.AsSha256Mechanism()
	case "SCRAM-SHA-512":
		return auth.AsSha512Mechanism()
	default:
		return plain.Auth{User: user, Pass: password}.AsMechanism()
	}
}

func main() {
	ctx, stop := context.WithTimeout(context.Background(), 20*time.Second)
	defer stop()
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Args[1]), kgo.SASL(mechanism(os.Args[2], os.Args[3], os.Args[4])))
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	defer client.Close()
	metadata, err := kadm.NewClient(client).BrokerMetadata(ctx)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println("brokers:", len(metadata.Brokers))
}
