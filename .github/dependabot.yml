version: 2
updates:
  - package-ecosystem: maven
    # The last two are not modules of the main build.
    directories: [/, /gateway-server/distribution/debian, /gateway-server/distribution/image]
    schedule:
      interval: weekly
    groups:
      # Each version of gRPC supports particular versions of Netty, its TLS library and protobuf.
      grpc:
        patterns: ["io.grpc:*", "io.netty:*", "com.google.protobuf:*"]
      others:
        patterns: ["*"]
        exclude-patterns: ["io.grpc:*", "io.netty:*", "com.google.protobuf:*"]
        update-types: [minor, patch]

  - package-ecosystem: pip
    directory: /gateway-client/python
    schedule:
      interval: monthly
    # The lower bounds are the versions of Debian 12, which the client must keep supporting.
    versioning-strategy: increase-if-necessary

  - package-ecosystem: npm
    directories: [/gateway-client/examples/node, /gateway-client/examples/xds]
    schedule:
      interval: monthly
    groups:
      examples:
        patterns: ["*"]

  - package-ecosystem: npm
    directory: /docs/.vitepress
    schedule:
      interval: monthly
    groups:
      site:
        patterns: ["*"]

  - package-ecosystem: npm
    directory: /scripts/eslint
    schedule:
      interval: monthly
    groups:
      eslint:
        patterns: ["*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
