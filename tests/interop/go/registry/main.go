// Command registry uses a schema registry with franz-go: registry URL. It prints the result or the error of each call.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/sr"
)

func show(name string, value any, err error) {
	var failure *sr.ResponseError
	if errors.As(err, &failure) {
		value = failure.ErrorCode
	} else if err != nil {
		value = err
	}
	fmt.Printf("%s: %v\n", name, value)
}

func main() {
	ctx, stop := context.WithTimeout(context.Background(), 20*time.Second)
	defer stop()
	client, err := sr.NewClient(sr.URLs(os.Args[1]))
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	number := sr.Schema{Schema: `"int"`}
	message := sr.Schema{Schema: `syntax = "proto3"; message M { int32 a = 1; }`, Type: sr.TypeProtobuf}
	created, err := client.CreateSchema(ctx, "go", number)
	show("create", []any{created.Subject, created.Version, created.ID}, err)
	created, err = client.CreateSchema(ctx, "go-message", message)
	show("create protobuf", created.Type, err)
	_, err = client.CreateSchema(ctx, "go", sr.Schema{Schema: `"string"`})
	show("create incompatible", nil, err)
	found, err := client.SchemaByID(ctx, 1)
	show("by id", found.Schema, err)
	_, err = client.SchemaByID(ctx, 99)
	show("by unknown id", nil, err)
	latest, err := client.SchemaByVersion(ctx, "go", -1)
	show("latest", latest.ID, err)
	looked, err := client.LookupSchema(ctx, "go", number)
	show("lookup", looked.Version, err)
	subjects, err := client.Subjects(ctx)
	show("subjects", subjects, err)
	for _, result := range client.SetCompatibility(ctx, sr.SetCompatibility{Level: sr.CompatFull}, "go") {
		show("set compatibility", result.Level, result.Err)
	}
	for _, result := range client.Compatibility(ctx, "go") {
		show("compatibility", result.Level, result.Err)
	}
	check, err := client.CheckCompatibility(ctx, "go", 1, sr.Schema{Schema: `"string"`})
	show("check", check.Is, err)
	for _, result := range client.Mode(ctx) {
		show("mode", result.Mode, result.Err)
	}
	versions, err := client.DeleteSubject(ctx, "go", sr.SoftDelete)
	show("delete", versions, err)
	versions, err = client.DeleteSubject(ctx, "go", sr.HardDelete)
	show("delete permanently", versions, err)
}
