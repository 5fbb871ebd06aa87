// Command survive writes numbers to a cluster that loses nodes, and then checks the log: survive LIBRARY BOOTSTRAP
// TOPIC, with franz-go or kafka-go as the library. It writes until its standard input ends, and prints "acked N" after
// every hundred acknowledgements. In the end, it prints its findings as a line of JSON. With three more arguments USER
// PASSWORD CA_FILE, franz-go authenticates with SCRAM-SHA-512 over TLS; CA_FILE is a file in PEM format.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const (
	interval = 2 * time.Millisecond
	writers  = 6
)

var (
	library, bootstrap, topic = os.Args[1], strings.Split(os.Args[2], ","), os.Args[3]
	ctx, stop                 = context.WithTimeout(context.Background(), 8*time.Minute)
	acked                     atomic.Int64
)

// connect returns a client of franz-go.
func connect(options ...kgo.Opt) *kgo.Client {
	options = append(options, kgo.SeedBrokers(bootstrap...))
	if len(os.Args) > 4 {
		caCert, err := os.ReadFile(os.Args[6])
		check(err, "CA certificate")
		trusted := x509.NewCertPool()
		trusted.AppendCertsFromPEM(caCert)
		login := scram.Auth{User: os.Args[4], Pass: os.Args[5]}.AsSha512Mechanism()
		options = append(options, kgo.DialTLSConfig(&tls.Config{RootCAs: trusted}), kgo.SASL(login))
	}
	client, err := kgo.NewClient(options...)
	check(err, "client")
	return client
}

// found counts the acknowledged numbers, and those that are lost, duplicated or out of order.
type found struct {
	Acked, Lost, Twice, OutOfOrder int
}

func check(err error, what string) {
	if err != nil {
		fmt.Printf("FAILED %s: %v\n", what, err)
		os.Exit(1)
	}
}

func acknowledged() {
	if n := acked.Add(1); n%100 == 0 {
		fmt.Println("acked", n)
	}
}

// key distributes numbers over six keys; the numbers of a key are written in order.
func key(number int) string { return strconv.Itoa(number % writers) }

// written sends numbers until the standard input ends, and returns their count.
func write(send func(number int), flush func()) int {
	ended := make(chan struct{})
	go func() {
		io.Copy(io.Discard, os.Stdin)
		close(ended)
	}()
	for number := 0; ; number++ {
		select {
		case <-ended:
			flush()
			return number
		case <-time.After(interval):
			send(number)
		}
	}
}

func writeWithFranz() int {
	client := connect(kgo.DefaultProduceTopic(topic), kgo.ProducerLinger(5*time.Millisecond))
	defer client.Close()
	send := func(number int) {
		record := &kgo.Record{Key: []byte(key(number)), Value: []byte(strconv.Itoa(number))}
		client.Produce(ctx, record, func(_ *kgo.Record, err error) {
			check(err, "produce")
			acknowledged()
		})
	}
	return write(send, func() { check(client.Flush(ctx), "flush") })
}

// writeWithKafkaGo uses one writer per key, because a write returns only after its acknowledgement.
func writeWithKafkaGo() int {
	writer := &kafka.Writer{Addr: kafka.TCP(bootstrap...), Topic: topic, Balancer: &kafka.Hash{}, RequiredAcks: kafka.RequireAll,
		BatchTimeout: 5 * time.Millisecond, MaxAttempts: 1}
	queues := [writers]chan int{}
	var all sync.WaitGroup
	for i := range queues {
		queue := make(chan int, 1_000_000)
		queues[i] = queue
		all.Go(func() {
			for number := range queue {
				message := kafka.Message{Key: []byte(key(number)), Value: []byte(strconv.Itoa(number))}
				for writer.WriteMessages(ctx, message) != nil {
					check(ctx.Err(), "write")
					time.Sleep(50 * time.Millisecond)
				}
				acknowledged()
			}
		})
	}
	return write(func(number int) { queues[number%writers] <- number }, func() {
		for _, queue := range queues {
			close(queue)
		}
		all.Wait()
		check(writer.Close(), "close")
	})
}

// readAll calls onNumber for the numbers of each partition in order, until every partition has been read to its end.
func readAll(onNumber func(key string, number int)) {
	client := connect(kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	defer client.Close()
	for quiet := 0; quiet < 3; {
		poll, cancel := context.WithTimeout(ctx, time.Second)
		fetches := client.PollFetches(poll)
		cancel()
		quiet++
		fetches.EachRecord(func(r *kgo.Record) {
			quiet = 0
			number, err := strconv.Atoi(string(r.Value))
			check(err, "number")
			onNumber(string(r.Key), number)
		})
	}
}

func main() {
	defer stop()
	count := 0
	switch library {
	case "franz-go":
		count = writeWithFranz()
	case "kafka-go":
		count = writeWithKafkaGo()
	default:
		check(fmt.Errorf("unknown library %s", library), "start")
	}
	result := found{Acked: count}
	seen := make([]bool, count)
	highest := map[string]int{}
	readAll(func(key string, number int) {
		if seen[number] {
			result.Twice++
		} else if before, any := highest[key]; any && before > number {
			result.OutOfOrder++
		} else {
			highest[key] = number
		}
		seen[number] = true
	})
	for _, is := range seen {
		if !is {
			result.Lost++
		}
	}
	line, err := json.Marshal(result)
	check(err, "result")
	fmt.Println(string(line))
}
