/** Runs all tests of the REST Proxy in one process, with one broker. The replay needs it empty. */
import './confluent/replay.ts';
import './rest-proxy-v2.ts';
import './rest-proxy-v3.ts';
