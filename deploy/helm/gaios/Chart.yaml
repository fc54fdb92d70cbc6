apiVersion: v2
name: gaios
description: Replicated state machines for Node.js
type: application
version: 0.13.0
appVersion: 0.13.0
kubeVersion: '>=1.25.0-0'
