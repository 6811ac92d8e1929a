apiVersion: v2
name: akka-consensus
description: A group of Akka.Consensus nodes, which grant locks with fencing tokens.
type: application
version: 3.0.0
kubeVersion: ">=1.27.0-0"
