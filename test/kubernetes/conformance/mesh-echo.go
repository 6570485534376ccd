// A stand-in for the image echo-advanced, with as much of its output as the tests of MESH-HTTP read.
// `client serve` answers at port 8080, and `client URL [--method=M] [-H NAME:VALUE] [--count=N]` calls.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"time"
)

func list(out io.Writer, field string, header http.Header) {
	for name, values := range header {
		fmt.Fprintf(out, "%s=%s:%s\n", field, name, strings.Join(values, ","))
	}
}

func main() {
	if os.Args[1] == "serve" {
		pod, _ := os.Hostname()
		log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(out http.ResponseWriter, in *http.Request) {
			fmt.Fprintf(out, "Hostname=%s\nHost=%s\nURL=%s\nMethod=%s\n", pod, in.Host, in.RequestURI, in.Method)
			list(out, "RequestHeader", in.Header)
		})))
	}
	header := http.Header{}
	method, count := flag.String("method", "GET", ""), flag.Int("count", 1, "")
	flag.Func("H", "", func(pair string) error {
		name, value, _ := strings.Cut(pair, ":")
		header.Add(name, value)
		return nil
	})
	flag.CommandLine.Parse(os.Args[2:])
	client := http.Client{Timeout: 5 * time.Second, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	for range *count {
		request, _ := http.NewRequest(*method, os.Args[1], nil)
		request.Header, request.Host, request.Close = header, header.Get("Host"), true
		response, err := client.Do(request)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("StatusCode=%d\n", response.StatusCode)
		list(os.Stdout, "ResponseHeader", response.Header)
		io.Copy(os.Stdout, response.Body)
		fmt.Println()
	}
}
