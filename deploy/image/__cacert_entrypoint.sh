#!/bin/bash
# The entry point of apache/kafka, which commands that replace it often call. To trust more certificate authorities
# (CAs), set NODE_EXTRA_CA_CERTS.
exec "$@"
