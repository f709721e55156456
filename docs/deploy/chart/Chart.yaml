apiVersion: v2
name: palisade
description: A replicated key-value store that enforces fencing tokens
version: 0.6.0-SNAPSHOT
appVersion: 0.6.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
