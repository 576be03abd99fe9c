openapi: 3.1.0
info:
  title: Rollcall administration API
  version: "1"
  description: |
    Reads and changes everything that the console does, with the same roles, limits and audit records.

    A namespace in which the caller has no role appears not to exist. A request body is a JSON object of at most 16 KiB,
    in which an unknown field is an error and an omitted flag is false. Responses can gain fields in later versions.

    Names are in snake_case, durations are strings such as `30s`, and instants follow RFC 3339. A list is an object with
    an array that is named after its items, except for the targets of Prometheus. Every error has the schema `Error`.
    A namespace's settings keep the keys and values of the configuration file. Responses give instants in UTC, and
    durations in the largest unit that gives a whole number, so `24h` is returned as `1d`. The secret of a new token
    appears only in the response that creates it.

    Each response to a valid API token has the gateway's version in the header `Rollcall-Version`, and its commit, if
    known, in `Rollcall-Commit`. The header `Rollcall-Token-Expires` appears during the last tenth of the token's
    lifetime, but at most for its last 30 days.

    If a path names a namespace, a team or an account, the response identifies it in the header `Rollcall-Subject`. Repeat
    that header in a change to have it refused with 409 if its subject was deleted, and another one has the name. An
    action that finds nothing to change, such as an unmute, is not audited, and has the header `Rollcall-Unchanged`.

    A gateway that has lost etcd answers reads from its last state, whose age in seconds is in the header `Age`. Once it
    learns that another gateway has newer state, it answers with status 503. If a change fails with status 503 or the
    error `outcome_unknown`, or if the connection is lost, check the current state before you repeat the request.

    You can generate a client from this document. The Java client of OpenAPI Generator is tested.
servers:
  - url: /api/v1
security:
  - apiToken: []
tags:
  - name: namespaces
  - name: teams
  - name: nodes
  - name: enrollment
  - name: security
  - name: accounts
  - name: gateway

paths:
  /namespaces:
    get:
      operationId: listNamespaces
      tags: [namespaces]
      summary: List the namespaces
      description: >-
        A namespace whose stored data is damaged is listed under `unserved`, and reading it fails with status 503.
      parameters:
        - {name: text, in: query, schema: {type: string}, description: "Text that the name must contain."}
        - {name: machine, in: query, schema: {type: string}, description: "Text that the name or an address of one of the namespace's machines must contain."}
        - {name: show, in: query, schema: {type: string, enum: [all, attention, muted, leaderless, empty]}}
        - {name: order, in: query, schema: {type: string, enum: [name, severity, nodes]}}
      responses:
        "200": {$ref: "#/components/responses/NamespaceList"}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: createNamespace
      tags: [enrollment]
      summary: Create a namespace
      description: >-
        The namespace is managed unless its document has an external CA. Requires an administrator of all namespaces, or
        of the team that owns the name's prefix. A team that is at its maximum is refused with `team_full`. If the
        namespace exists and differs from the document, the request is refused with `already_exists`.
      parameters:
        - {name: dry_run, in: query, schema: {type: boolean}, description: Validates and changes nothing.}
      requestBody: {$ref: "#/components/requestBodies/NewNamespace"}
      responses:
        "200":
          description: The namespace exists and matches the document, or the request was a dry run.
          content: {application/json: {schema: {$ref: "#/components/schemas/NamespaceChangeResult"}}}
        "201": {$ref: "#/components/responses/NamespaceChangeResult"}
        default: {$ref: "#/components/responses/Error"}

  /compare-namespaces:
    post:
      operationId: compareNamespaces
      tags: [namespaces]
      summary: Find the namespaces that already match their documents
      description: >-
        Changes nothing. A client that applies many documents can skip the PUT request for each namespace in the
        response. Throwaway namespaces are never included, because applying one restarts its idle time. The documents
        cannot name files. Requires the same roles as PUT.
      requestBody: {$ref: "#/components/requestBodies/NamespaceComparison"}
      responses:
        "200": {$ref: "#/components/responses/ComparisonResult"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: getNamespace
      tags: [namespaces]
      summary: Get a namespace
      responses:
        "200": {$ref: "#/components/responses/Namespace"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteNamespace
      tags: [namespaces]
      summary: Delete a namespace
      description: >-
        Deletes a namespace that the configuration file does not define. Closes
        its connections, and removes its keys, nodes, certificate blocks, mute and the roles in it. The audit
        records are kept. Requires an administrator of all namespaces or, for a managed namespace, of its team.
        A team's namespace that expects members with disks is refused with `members_expected`, unless the deletion is
        forced. That check can miss a first member that joins during the deletion.
      requestBody: {$ref: "#/components/requestBodies/NamespaceDeletion"}
      responses:
        "200":
          description: The namespace is deleted, and its name can be used again.
          content: {application/json: {schema: {$ref: "#/components/schemas/DeletionResult"}}}
        "202":
          description: The deletion did not complete within ten seconds, and continues in the background.
          content: {application/json: {schema: {$ref: "#/components/schemas/DeletionResult"}}}
        default: {$ref: "#/components/responses/Error"}
    put:
      operationId: applyNamespace
      tags: [namespaces]
      summary: Create or update a namespace
      description: >-
        A new namespace needs `managed: true` or an external CA. Invalid trust, an older CRL, a CRL of an unknown CA, a
        key set without a usable key, a change of kind and an imported namespace are refused with 409.
        Requires an administrator of all namespaces, whose request may have
        9 MiB, or of a managed namespace's team. Removing or changing a Kubernetes rule does not revoke its pods, whose
        credentials work until they expire.
      parameters:
        - {name: dry_run, in: query, schema: {type: boolean}, description: Validates and changes nothing.}
        - {name: trust_only, in: query, schema: {type: boolean}, description: Changes only the keys that decide who is admitted. Creates nothing.}
      requestBody: {$ref: "#/components/requestBodies/NamespaceChange"}
      responses:
        "200": {$ref: "#/components/responses/NamespaceChangeResult"}
        "201": {$ref: "#/components/responses/NamespaceChangeResult"}
        default: {$ref: "#/components/responses/Error"}
    patch:
      operationId: configureNamespace
      tags: [namespaces]
      summary: Update a namespace
      description: >-
        Like PUT, but creates nothing. An administrator of the namespace may also use it, for the keys that say so.
      parameters:
        - {name: dry_run, in: query, schema: {type: boolean}, description: Validates and changes nothing.}
      requestBody: {$ref: "#/components/requestBodies/NamespaceChange"}
      responses:
        "200": {$ref: "#/components/responses/NamespaceChangeResult"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/rotate-ca:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    post:
      operationId: rotateCa
      tags: [enrollment]
      summary: Start the rotation of the CA of a managed namespace
      description: >-
        The rotation completes automatically, at the latest on the schedule in the response. Requires an administrator of the
        namespace.
      requestBody: {$ref: "#/components/requestBodies/CaRotation"}
      responses:
        "200": {$ref: "#/components/responses/NamespaceConfiguration"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/join-tokens:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: listJoinTokens
      tags: [enrollment]
      summary: List the join tokens, newest first
      description: A token stays listed for a week after it expires.
      responses:
        "200": {$ref: "#/components/responses/JoinTokenList"}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: createJoinToken
      tags: [enrollment]
      summary: Create a join token
      description: Requires an administrator of the namespace.
      requestBody: {$ref: "#/components/requestBodies/NewJoinToken"}
      responses:
        "201": {$ref: "#/components/responses/CreatedJoinToken"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/join-tokens/{id}/revoke:
    parameters: [{$ref: "#/components/parameters/namespace"}, {$ref: "#/components/parameters/joinTokenId"}]
    post:
      operationId: revokeJoinToken
      tags: [enrollment]
      summary: Revoke a join token
      description: >-
        The identities that the token has enrolled are not affected. Requires an administrator of the namespace.
      requestBody: {$ref: "#/components/requestBodies/Reason"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/status:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: getStatus
      tags: [namespaces]
      summary: Get the health and the state of a namespace's cluster
      description: >-
        The health is `unknown` while the gateway's state is outdated or its store is unwritable. A script should
        therefore test whether it is `healthy`, instead of looking for `down` and `degraded`.
      responses:
        "200": {$ref: "#/components/responses/Status"}
        default: {$ref: "#/components/responses/Error"}

  /incidents:
    get:
      operationId: listIncidents
      tags: [namespaces]
      summary: List the incidents of all namespaces, newest first
      parameters: [{$ref: "#/components/parameters/incidentsFrom"}]
      responses:
        "200": {$ref: "#/components/responses/IncidentList"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/incidents:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: listNamespaceIncidents
      tags: [namespaces]
      summary: List the incidents of a namespace, newest first
      parameters: [{$ref: "#/components/parameters/incidentsFrom"}]
      responses:
        "200": {$ref: "#/components/responses/IncidentList"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/runs:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: listRuns
      tags: [namespaces]
      summary: List the latest runs of a namespace, newest first
      description: >-
        The last 50 runs are stored, and every gateway of a gateway cluster lists them. A gateway that crashes may lose
        the last ten seconds. If a node is killed and its peers then report errors, the run names the killed node once
        its lease has expired.
      responses:
        "200": {$ref: "#/components/responses/RunList"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/history:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: getHistory
      tags: [namespaces]
      summary: Get the last hour of a namespace
      responses:
        "200": {$ref: "#/components/responses/History"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/reset:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    post:
      operationId: resetCluster
      tags: [namespaces]
      summary: Reset the cluster
      description: >-
        Starts a new epoch, in which the next node that registers bootstraps a new cluster. Requires an operator of
        the namespace.
      requestBody: {$ref: "#/components/requestBodies/ClusterReset"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/clear-leader:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    post:
      operationId: clearLeader
      tags: [namespaces]
      summary: Clear the leader and term
      description: >-
        Keeps the epoch and all sessions. The next leader report is accepted with any term or without one. Requires an
        operator of the namespace.
      requestBody: {$ref: "#/components/requestBodies/Reason"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/mute:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    post:
      operationId: muteCluster
      tags: [namespaces]
      summary: Mute the cluster for planned work
      description: >-
        The cluster raises no health alerts until the mute ends. Its health and its revision do not change. The mute
        replaces any earlier one. Requires an operator of the namespace.
      requestBody: {$ref: "#/components/requestBodies/NewMute"}
      responses:
        "200": {$ref: "#/components/responses/Mute"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/unmute:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    post:
      operationId: unmuteCluster
      tags: [namespaces]
      summary: End the cluster's mute early
      description: Also succeeds if the cluster is not muted. Requires an operator of the namespace.
      requestBody: {$ref: "#/components/requestBodies/Reason"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/quotas:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: listQuotas
      tags: [namespaces]
      summary: List the quotas and their usage
      responses:
        "200": {$ref: "#/components/responses/QuotaList"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/events:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: watchNamespace
      tags: [namespaces]
      summary: Receive a server-sent event when the namespace changes
      description: The first event is `hello`. An idle stream carries a `ping` event every 3 seconds.
      responses:
        "200":
          description: OK
          content: {text/event-stream: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/nodes:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: listNodes
      tags: [nodes]
      summary: List the registered and enrolled nodes, and the enrolled operators and readers
      parameters:
        - $ref: "#/components/parameters/nodeState"
        - {name: capability, in: query, schema: {type: string}}
        - {name: text, in: query, schema: {type: string}, description: Text to search for.}
        - {name: order, in: query, schema: {type: string, enum: [node, name, state, address, heartbeat, joined, metadata]}, description: "The default is node. The order state puts the worst nodes first."}
        - {name: key, in: query, schema: {type: string}, description: "The metadata key for the order metadata. Numbers sort as numbers."}
        - {name: descending, in: query, schema: {type: boolean}}
        - {name: page, in: query, schema: {type: integer, minimum: 1}, description: Omit this to get all nodes.}
        - {name: size, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      responses:
        "200": {$ref: "#/components/responses/NodeList"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/nodes.csv:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: exportNodes
      tags: [nodes]
      summary: Export the node list as CSV
      parameters:
        - $ref: "#/components/parameters/nodeState"
        - {name: capability, in: query, schema: {type: string}}
        - {name: text, in: query, schema: {type: string}, description: Text to search for.}
        - {name: order, in: query, schema: {type: string, enum: [node, name, state, address, heartbeat, joined, metadata]}, description: "The default is node. The order state puts the worst nodes first."}
        - {name: key, in: query, schema: {type: string}, description: "The metadata key for the order metadata. Numbers sort as numbers."}
        - {name: descending, in: query, schema: {type: boolean}}
        - {name: page, in: query, schema: {type: integer, minimum: 1}, description: Omit this to get all nodes.}
        - {name: size, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      responses:
        "200":
          description: OK
          content: {text/csv: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/targets:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    get:
      operationId: listTargets
      tags: [nodes]
      summary: List the ready nodes for Prometheus HTTP service discovery
      description: >-
        Requires the viewer role in the namespace. Returns 503 if the list may be incomplete, and Prometheus then keeps
        its previous targets. The response's body has the reason. A crashed node stays listed until its lease expires.
      parameters:
        - name: port
          in: query
          schema: {type: string}
          description: A port number, or the NAME of the metadata key port.NAME. Omit this to get the registered port.
        - name: capability
          in: query
          schema: {type: array, maxItems: 64, items: {type: string}}
          description: A node is listed only if it has all of these capabilities.
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/TargetGroup"}}}}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/nodes/{id}:
    parameters: [{$ref: "#/components/parameters/namespace"}, {$ref: "#/components/parameters/nodeId"}]
    get:
      operationId: getNode
      tags: [nodes]
      summary: Get a node with its connections
      responses:
        "200": {$ref: "#/components/responses/NodeDetails"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/nodes/{id}/joining:
    parameters: [{$ref: "#/components/parameters/namespace"}, {$ref: "#/components/parameters/nodeId"}]
    get:
      operationId: getJoinProgress
      tags: [nodes]
      summary: Get the progress of a node that is connecting
      responses:
        "200": {$ref: "#/components/responses/JoinProgress"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/evict-nodes:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    post:
      operationId: evictNodes
      tags: [nodes]
      summary: End the sessions of nodes
      description: >-
        A running member stops. It keeps its credentials, and can register again if it is restarted. A node
        that is not registered gets status 404. Requires an operator of the namespace.
      requestBody: {$ref: "#/components/requestBodies/NodeSelection"}
      responses:
        "200": {$ref: "#/components/responses/ChangedNodes"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/remove-nodes:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    post:
      operationId: removeNodes
      tags: [nodes]
      summary: Remove stopped nodes and free their ids
      description: >-
        A node that holds a lease gets status 409 with the reason NODES_RUNNING. An enrolled node loses its key, and its
        id can be enrolled again, even if it was revoked. This requires an administrator of the namespace. A node with an
        external CA keeps its credentials, and removing it requires an operator. In both cases, a missing member is
        retired, so that the cluster's health no longer counts it.
      requestBody: {$ref: "#/components/requestBodies/NodeSelection"}
      responses:
        "200": {$ref: "#/components/responses/ChangedNodes"}
        default: {$ref: "#/components/responses/Error"}

  /namespaces/{name}/revoke-nodes:
    parameters: [{$ref: "#/components/parameters/namespace"}]
    post:
      operationId: revokeNodes
      tags: [nodes]
      summary: Lock out nodes
      description: >-
        Closes each node's connections within five seconds, so that a running member stops, and retires it. An enrolled
        node's id stays blocked until it is removed. With an external CA, only the certificates with which the node is
        connected to this gateway are blocked, and a node without a connection gets status 409. Requires an
        administrator of the namespace.
      requestBody: {$ref: "#/components/requestBodies/NodeSelection"}
      responses:
        "200": {$ref: "#/components/responses/ChangedNodes"}
        default: {$ref: "#/components/responses/Error"}

  /teams:
    get:
      operationId: listTeams
      tags: [teams]
      summary: List the teams in which the caller has a role
      responses:
        "200": {$ref: "#/components/responses/TeamList"}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: createTeam
      tags: [teams]
      summary: Create a team
      description: >-
        Reserves the namespace names that start with the team's name and a hyphen. If such namespaces exist and are not
        adopted, the request is refused with `prefix_in_use`. Requires an administrator of all namespaces.
      requestBody: {$ref: "#/components/requestBodies/NewTeam"}
      responses:
        "200":
          description: The team exists, and has the maximum in the request.
          content: {application/json: {schema: {$ref: "#/components/schemas/Team"}}}
        "201": {$ref: "#/components/responses/Team"}
        default: {$ref: "#/components/responses/Error"}

  /teams/{team}:
    parameters:
      - {name: team, in: path, required: true, schema: {type: string}}
    get:
      operationId: getTeam
      tags: [teams]
      summary: Get a team with its usage, roles and deletions
      description: >-
        For each namespace name, the deletions include only the last ten users who deleted it, each with the latest
        deletion. For a personal or team token, they name the token's creator, who may not be the person who used it.
      parameters:
        - {name: deleted, in: query, schema: {type: string}, description: Lists only the deletions of this namespace.}
      responses:
        "200": {$ref: "#/components/responses/TeamDetails"}
        default: {$ref: "#/components/responses/Error"}
    patch:
      operationId: configureTeam
      tags: [teams]
      summary: Change a team's maximum number of namespaces
      description: >-
        A team that already has more namespaces keeps them. Requires an administrator of all namespaces.
      requestBody: {$ref: "#/components/requestBodies/TeamSettings"}
      responses:
        "200": {$ref: "#/components/responses/Team"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteTeam
      tags: [teams]
      summary: Delete a team
      description: >-
        Refused with `team_not_empty` if the team has a namespace, and with `team_in_use` if `oidc-roles` names it, or
        if an account or token has a role in a namespace with the team's prefix. A gateway checks only its own
        `oidc-roles`, so an entry at another gateway would apply to a later team of the same name. Requires an
        administrator of all namespaces.
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /security:
    get:
      operationId: getSecurity
      tags: [security]
      summary: List certificate lifetimes, blocked certificates and refusal counts
      responses:
        "200": {$ref: "#/components/responses/Security"}
        default: {$ref: "#/components/responses/Error"}

  /certificates/block:
    post:
      operationId: blockCertificate
      tags: [security]
      summary: Block a certificate
      description: >-
        Requires an administrator of the holder's namespace. In a managed namespace, the next renewal would undo the
        block, so the request gets status 409. Revoke the identity instead.
      requestBody: {$ref: "#/components/requestBodies/CertificateRequest"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /certificates/unblock:
    post:
      operationId: unblockCertificate
      tags: [security]
      summary: Unblock a certificate
      description: >-
        Requires an administrator of the holder's namespace. In a managed namespace, revoke the identity instead.
      requestBody: {$ref: "#/components/requestBodies/CertificateRequest"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /audit:
    get:
      operationId: listAuditEvents
      tags: [security]
      summary: List audit events, newest first
      description: >-
        The records are not checked for tampering. With etcd as the store, they can include a change that was never
        committed. For a failed TLS handshake, the caller is the identity that the client claimed, which is unverified.
        One request examines a limited number of records, so repeat it for as long as the response has the field next.
      parameters:
        - {name: namespace, in: query, schema: {type: string}}
        - name: kind
          in: query
          schema:
            type: string
            enum: [activity, all, change, action, enrollment, configuration, gateway, access, refusal, console]
            default: all
          description: >-
            One kind, or all. The value activity selects the kinds that the console lists by default, which are change,
            action, enrollment, configuration and gateway.
        - {name: node, in: query, schema: {type: integer}, description: A node that the event concerns.}
        - {name: reason, in: query, schema: {type: string}}
        - {name: text, in: query, schema: {type: string}, description: Text to search for.}
        - name: from
          in: query
          schema: {type: string, format: date-time}
          description: The first second of the period.
        - name: to
          in: query
          schema: {type: string, format: date-time}
          description: The last second of the period, all of which is included. It must not be earlier than from.
        - name: before
          in: query
          schema: {type: string}
          description: The field next of the previous response, or the id of an event.
        - {name: size, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 10000}}
        - name: view
          in: query
          schema: {type: string, enum: [records, outcomes, history], default: records}
          description: >-
            With outcomes, each action is one event, and the kind refusal includes refused sign-ins, tokens and actions.
            The value history also omits the events of deleted namespaces.
        - {name: fold, in: query, schema: {type: boolean}, description: "Whether an event stands for its earlier repeats too, as in the console."}
        - {name: updates, in: query, schema: {type: boolean, default: true}, description: Whether to list the changes of nothing but a node's metadata.}
        - {name: epoch, in: query, schema: {type: integer, format: int64}, description: Omits the changes of other epochs.}
      responses:
        "200": {$ref: "#/components/responses/EventList"}
        default: {$ref: "#/components/responses/Error"}

  /audit/{event}:
    parameters: [{$ref: "#/components/parameters/event"}]
    get:
      operationId: getAuditEvent
      tags: [security]
      summary: Get an audit event
      responses:
        "200": {$ref: "#/components/responses/Event"}
        default: {$ref: "#/components/responses/Error"}

  /accounts:
    get:
      operationId: listAccounts
      tags: [accounts]
      summary: List the console's accounts
      description: Requires an administrator of all namespaces.
      responses:
        "200": {$ref: "#/components/responses/AccountList"}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: addAccount
      tags: [accounts]
      summary: Create an account with a one-time password
      description: Requires an administrator of all namespaces. A personal token is refused.
      requestBody: {$ref: "#/components/requestBodies/NewAccount"}
      responses:
        "201": {$ref: "#/components/responses/Secret"}
        default: {$ref: "#/components/responses/Error"}

  /accounts/{user}:
    parameters: [{$ref: "#/components/parameters/user"}]
    delete:
      operationId: removeAccount
      tags: [accounts]
      summary: Remove an account
      description: Requires an administrator of all namespaces.
      responses:
        "200": {$ref: "#/components/responses/RemainingCredentials"}
        default: {$ref: "#/components/responses/Error"}

  /accounts/{user}/access:
    parameters: [{$ref: "#/components/parameters/user"}]
    put:
      operationId: changeAccess
      tags: [accounts]
      summary: Replace the role and the namespaces of an account
      description: Requires an administrator of all namespaces. A personal token is refused.
      requestBody: {$ref: "#/components/requestBodies/NewAccess"}
      responses:
        "200": {$ref: "#/components/responses/RemainingCredentials"}
        default: {$ref: "#/components/responses/Error"}

  /accounts/{user}/password:
    parameters: [{$ref: "#/components/parameters/user"}]
    post:
      operationId: resetPassword
      tags: [accounts]
      summary: Give an account a new one-time password
      description: Requires an administrator of all namespaces. A personal token is refused.
      responses:
        "200": {$ref: "#/components/responses/PasswordReset"}
        default: {$ref: "#/components/responses/Error"}

  /oidc-users:
    get:
      operationId: listOidcUsers
      tags: [accounts]
      summary: List the OIDC users that have a session or a token, or that created something that is still usable
      description: Requires an administrator of all namespaces.
      responses:
        "200": {$ref: "#/components/responses/OidcUserList"}
        default: {$ref: "#/components/responses/Error"}

  /oidc-users/sign-out:
    post:
      operationId: signOutOidcUser
      tags: [accounts]
      summary: End the sessions and the personal tokens of an OIDC user
      description: Requires an administrator of all namespaces. The user can sign in again if the provider allows it.
      requestBody: {$ref: "#/components/requestBodies/SignOut"}
      responses:
        "200": {$ref: "#/components/responses/RemainingCredentials"}
        default: {$ref: "#/components/responses/Error"}

  /api-tokens:
    get:
      operationId: listApiTokens
      tags: [accounts]
      summary: List the API tokens
      description: Requires an administrator of all namespaces.
      responses:
        "200": {$ref: "#/components/responses/ApiTokenList"}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: createApiToken
      tags: [accounts]
      summary: Create an API token
      description: >-
        Requires an administrator of all namespaces. A personal token is refused. A token whose only role is in one team
        belongs to that team. A revoked token cannot be renewed, which the gateway remembers for a year after the token
        would have expired, unless its owner needs the room for a new token.
      requestBody: {$ref: "#/components/requestBodies/NewApiToken"}
      responses:
        "204": {description: The token in `renews` is not due for renewal.}
        "201": {$ref: "#/components/responses/Secret"}
        default: {$ref: "#/components/responses/Error"}

  /api-tokens/{token}/revoke:
    parameters: [{$ref: "#/components/parameters/apiTokenName"}]
    post:
      operationId: revokeApiToken
      tags: [accounts]
      summary: Revoke an API token
      description: >-
        Also revokes the usable join tokens, operators and readers that this token has created, and lists what else it
        has created. The request can be repeated, and must be after the error `partially_applied`. An action
        that the token has already begun still completes. Requires an administrator of all namespaces.
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/TokenRevocation"}}}
      responses:
        "200": {$ref: "#/components/responses/RevokedToken"}
        default: {$ref: "#/components/responses/Error"}

  /gateways:
    get:
      operationId: listGateways
      tags: [gateway]
      summary: List the gateways
      description: Exists only in a gateway cluster.
      responses:
        "200": {$ref: "#/components/responses/GatewayList"}
        default: {$ref: "#/components/responses/Error"}

  /gateways/{id}/dismiss:
    parameters: [{$ref: "#/components/parameters/gatewayId"}]
    post:
      operationId: dismissGateway
      tags: [gateway]
      summary: Remove a lost or stopped gateway from the list
      description: Exists only in a gateway cluster. Requires an administrator of all namespaces.
      requestBody: {$ref: "#/components/requestBodies/Reason"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /events:
    get:
      operationId: watchNamespaces
      tags: [gateway]
      summary: Receive a server-sent event when any namespace changes
      description: The first event is `hello`. An idle stream carries a `ping` event every 3 seconds.
      responses:
        "200":
          description: OK
          content: {text/event-stream: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Error"}

  /openapi.yaml:
    get:
      operationId: getOpenApiDocument
      tags: [gateway]
      summary: Get this document
      responses:
        "200":
          description: OK
          content: {application/yaml: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Error"}

components:
  securitySchemes:
    apiToken:
      type: http
      scheme: bearer
      description: An API token. A console session is also accepted, but only for GET requests.

  parameters:
    incidentsFrom:
      name: from
      in: query
      schema: {type: string, format: date-time}
      description: Lists only the incidents that lasted beyond this time.
    namespace: {name: name, in: path, required: true, schema: {type: string}}
    nodeId: {name: id, in: path, required: true, schema: {type: integer, minimum: 0}}
    nodeState:
      name: state
      in: query
      schema: {type: string, enum: [ready, joining, unready, suspected, failed, offline, ephemeral, outdated, expired, revoked]}
    joinTokenId: {name: id, in: path, required: true, schema: {type: string}}
    event: {name: event, in: path, required: true, schema: {type: string}}
    gatewayId: {name: id, in: path, required: true, schema: {type: string}}
    user: {name: user, in: path, required: true, schema: {type: string}}
    apiTokenName: {name: token, in: path, required: true, schema: {type: string}, description: The token's name.}

  responses:
    Done:
      description: The change is durable.
    Error:
      description: |
        - 400, 413, 415: The request is invalid.
        - 401: The API token is missing, unknown or expired.
        - 403: The token lacks the required role.
        - 404: The object does not exist, or the token has no role in its namespace.
        - 409: The current state does not allow the change, or another request changed the object first.
        - 429: A rate limit was reached, and nothing was changed. Repeat the request after the time in Retry-After. If the
          response has the header WWW-Authenticate, the API token is also invalid, as with 401.
        - 503: The gateway cannot serve the request now. The message states whether the change may have been applied.
      headers:
        Retry-After:
          description: The seconds to wait before the next attempt. Every response with status 429 has this header.
          schema: {type: integer, minimum: 1}
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    # <!-- generated: responses -->
    AccountList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/AccountList"}}}}
    ApiTokenList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/ApiTokenList"}}}}
    ChangedNodes: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/ChangedNodes"}}}}
    ComparisonResult: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/ComparisonResult"}}}}
    CreatedJoinToken: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/CreatedJoinToken"}}}}
    Event: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/Event"}}}}
    EventList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/EventList"}}}}
    GatewayList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/GatewayList"}}}}
    History: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/History"}}}}
    IncidentList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/IncidentList"}}}}
    JoinProgress: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/JoinProgress"}}}}
    JoinTokenList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/JoinTokenList"}}}}
    Mute: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/Mute"}}}}
    Namespace: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/Namespace"}}}}
    NamespaceChangeResult: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/NamespaceChangeResult"}}}}
    NamespaceConfiguration: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/NamespaceConfiguration"}}}}
    NamespaceList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/NamespaceList"}}}}
    NodeDetails: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/NodeDetails"}}}}
    NodeList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/NodeList"}}}}
    OidcUserList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/OidcUserList"}}}}
    PasswordReset: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/PasswordReset"}}}}
    QuotaList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/QuotaList"}}}}
    RemainingCredentials: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/RemainingCredentials"}}}}
    RevokedToken: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/RevokedToken"}}}}
    RunList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/RunList"}}}}
    Secret: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/Secret"}}}}
    Security: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/Security"}}}}
    Status: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}}
    Team: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/Team"}}}}
    TeamDetails: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/TeamDetails"}}}}
    TeamList: {description: Success, content: {application/json: {schema: {$ref: "#/components/schemas/TeamList"}}}}
    # <!-- end -->

  requestBodies:
    # <!-- generated: request bodies -->
    CaRotation: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CaRotation"}}}}
    CertificateRequest: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CertificateRequest"}}}}
    ClusterReset: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ClusterReset"}}}}
    NamespaceChange: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NamespaceChange"}}}}
    NamespaceComparison: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NamespaceComparison"}}}}
    NamespaceDeletion: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NamespaceDeletion"}}}}
    NewAccess: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NewAccess"}}}}
    NewAccount: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NewAccount"}}}}
    NewApiToken: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NewApiToken"}}}}
    NewJoinToken: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NewJoinToken"}}}}
    NewMute: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NewMute"}}}}
    NewNamespace: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NewNamespace"}}}}
    NewTeam: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NewTeam"}}}}
    NodeSelection: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NodeSelection"}}}}
    Reason: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}}
    SignOut: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SignOut"}}}}
    TeamSettings: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/TeamSettings"}}}}
    # <!-- end -->

  schemas:
    Duration:
      type: string
      pattern: '^([0-9]+(\.[0-9]{1,3})? ?[A-Za-z]+ ?)+$'
      description: Numbers with units, as in the configuration file, such as 250ms, 30s, 1h30m or 7d.
    Role: {type: string, enum: [viewer, operator, administrator]}
    BootstrapPolicy:
      type: string
      enum: [once, when-empty]
      description: >-
        With once, the cluster is bootstrapped again only after a reset. With when-empty, that also happens when a node
        waits and no ready member is left. Never use when-empty for a cluster with disks: after an outage, an empty
        cluster could replace the old one, whose members are then refused.
    NamespaceDocument:
      description: >-
        The keys and values of a namespace's section in a YAML file. An omitted setting keeps its value, and "default"
        resets it. A document with one key of an external CA replaces all of those keys.
      type: object
      additionalProperties: false
      properties:
        # <!-- generated: namespace keys -->
        managed:
          description: "Whether the gateway issues the credentials. Otherwise, the namespace needs trust-bundle and jwks. Set only at creation. Also set by: Its team."
          type: boolean
        bootstrap-policy:
          description: "With once, the cluster bootstraps again only after a reset. With when-empty, it also does so when no ready member is left. Never use when-empty for a cluster with disks. Also set by: Its team, its administrators."
          type: string
        heartbeat-interval:
          description: "Interval at which nodes send heartbeats, from 1s to 1h. Also set by: Its team, its administrators."
          type: string
        node-timeout:
          description: "Time without a heartbeat after which a node fails. It is at least twice the interval plus 3s, and at most 1d. Also set by: Its team, its administrators."
          type: string
        credential-lifetime:
          description: "Lifetime of certificates and tokens, from 30s to 7d. Pods get 1h unless this is set, and ephemeral nodes get at most 1h. Issued credentials keep their lifetime. Only if managed. Also set by: Its team."
          type: string
        discovery-credentials:
          description: "Whether xDS clients need both a certificate and a token, or only a certificate. Also set by: Its team."
          type: string
        delete-when-idle:
          description: "Time without a lease, enrollment, renewal or new join token after which the gateway deletes the namespace, from 10s to 30d. Only if managed. Set only at creation. Also set by: Its team."
          type: string
        kubernetes:
          description: "Lets the pods of one StatefulSet enroll with their service account token, without a secret. Anyone who can start pods under that account can take any of the node IDs. Only if managed."
          anyOf:
            - {type: string, enum: [default]}
            - type: object
              additionalProperties: false
              required: [namespace, service-account, stateful-set, node-ids]
              properties:
                namespace: {type: string, description: "Kubernetes namespace of the pods."}
                service-account: {type: string, description: "Service account of the pods."}
                stateful-set: {type: string, description: "Name of the StatefulSet."}
                node-ids: {type: string, description: "A range, such as 1-5. A pod gets the first ID plus its ordinal."}
                issuer: {type: string, description: "Issuer of the tokens, if the pods run outside the gateway's Kubernetes cluster."}
                jwks: {type: string, description: "HTTPS URL of that issuer's key set."}
                jwks-ca: {type: string, description: "PEM certificates that verify that URL, instead of the JVM's trust store."}
        quota-nodes:
          description: "Maximum number of live nodes per namespace, across all gateways."
          type: string
        quota-connections:
          description: "Maximum number of open connections per namespace on each gateway. The limits on watches, calls and their memory are proportional to this value, but never lower than for 1000 connections."
          type: string
        quota-node-ids:
          description: "Maximum number of distinct node ids that a namespace may ever use. The limit exists because the registry keeps a permanent record for every id."
          type: string
        quota-metadata:
          description: "Maximum total size of node metadata, capabilities and addresses per namespace, across all gateways."
          type: string
        quota-write-rate:
          description: "Maximum writes per second per namespace, across all gateways."
          type: string
        quota-read-rate:
          description: "Maximum reads per second per namespace on each gateway. Heartbeats are not counted."
          type: string
        quota-node-write-rate:
          description: "Maximum writes per second from one node, with bursts of up to 60 seconds' worth."
          type: string
        trust-bundle:
          description: "PEM file with the CAs that issue client certificates. Required. Only with an external CA."
          type: string
        crl:
          description: "PEM or DER file with the CRLs of those CAs. Only with an external CA."
          type: string
        jwks:
          description: "Path or HTTPS URL of the key set that verifies tokens. Required. Only with an external CA."
          type: string
        jwks-ca:
          description: "PEM file with the CAs that verify the URL of the key set, instead of the JVM's trust store. Only with an external CA."
          type: string
        jwks-rsa-algorithm:
          description: "Algorithm of the RSA keys that have no alg parameter. Only with an external CA."
          type: string
        issuer:
          description: "Value of every token's iss claim. Required unless token binding is off and token-claims is not set. Only with an external CA."
          type: string
        require-token-binding:
          description: "Whether tokens must be bound to the client certificate. Only with an external CA."
          type: boolean
        token-claims:
          description: "A map of top-level string claims that every token must match exactly. The token of a node or a reader then need not have the caller's ID in sub. Only with an external CA."
          type: object
          minProperties: 1
        audience:
          description: "Value that every token's aud claim must contain, instead of the gateway's audience. Only with an external CA."
          type: string
        max-token-lifetime:
          description: "Maximum lifetime of a token, from 1s to 366d, instead of the gateway's max-token-lifetime. Only with an external CA."
          type: string
        force-replace:
          description: "The gateway refuses an update that undoes a revocation or ends a check, and prints an ID. To apply the update anyway, set this key to that ID. Only with an external CA."
          type: string
        # <!-- end -->

    # The remaining schemas come from the records in gateway-client/admin-api.
    # <!-- generated: records -->
    Access:
      type: object
      required:
      - global_role
      - teams
      - namespaces
      properties:
        global_role:
          oneOf:
          - $ref: "#/components/schemas/Role"
          - type: "null"
          description: The role in all namespaces.
        teams:
          type: object
          additionalProperties:
            $ref: "#/components/schemas/Role"
        namespaces:
          type: object
          additionalProperties:
            $ref: "#/components/schemas/Role"
    Account:
      type: object
      required:
      - user
      - access
      - must_change_password
      properties:
        user:
          type: string
        access:
          $ref: "#/components/schemas/Access"
        must_change_password:
          type: boolean
          description: Whether the user still has to replace a one-time password.
    AccountList:
      type: object
      required:
      - accounts
      properties:
        accounts:
          type: array
          items:
            $ref: "#/components/schemas/Account"
    ApiToken:
      type: object
      required:
      - name
      - owner
      - access
      - created_by
      - created_at
      - expires_at
      - last_used_at
      properties:
        name:
          type: string
        owner:
          type:
          - string
          - "null"
          description: "A user's name, team/NAME, or null for the gateway."
        access:
          $ref: "#/components/schemas/Access"
        created_by:
          type: string
        created_at:
          type: string
          format: date-time
        expires_at:
          type: string
          format: date-time
        last_used_at:
          type:
          - string
          - "null"
          format: date-time
          description: Updated at most once an hour.
    ApiTokenList:
      type: object
      required:
      - api_tokens
      properties:
        api_tokens:
          type: array
          items:
            $ref: "#/components/schemas/ApiToken"
    Block:
      type: object
      required:
      - certificate
      - by
      - at
      - reason
      properties:
        certificate:
          $ref: "#/components/schemas/BlockedCertificate"
        by:
          type: string
        at:
          type: string
          format: date-time
        reason:
          type: string
    BlockedCertificate:
      type: object
      required:
      - member
      - serial
      properties:
        member:
          type: string
        serial:
          type: string
    Ca:
      type: object
      required:
      - generation
      - state
      - certificate
      - signs_from
      - retires_at
      properties:
        generation:
          type: integer
        state:
          type: string
          enum:
          - pending
          - signing
          - retiring
        certificate:
          type: string
          description: In PEM format.
        signs_from:
          type: string
          format: date-time
        retires_at:
          type:
          - string
          - "null"
          format: date-time
          description: Null if the CA has no successor.
    CaRotation:
      type: object
      additionalProperties: false
      properties:
        immediately:
          type: boolean
          description: Whether the new CA signs without waiting until all nodes trust it. Requires an administrator of all namespaces.
        force:
          type: boolean
          description: "Whether to take the next step of the current rotation now, instead of starting a rotation."
        reason:
          type: string
          minLength: 1
          maxLength: 200
    Certificate:
      type: object
      required:
      - spiffe_id
      - subject
      - issuer
      - serial
      - fingerprint
      - valid_from
      - expires_at
      properties:
        spiffe_id:
          type: string
        subject:
          type: string
        issuer:
          type: string
        serial:
          type: string
        fingerprint:
          type: string
        valid_from:
          type: string
          format: date-time
        expires_at:
          type: string
          format: date-time
    CertificateRequest:
      type: object
      additionalProperties: false
      required:
      - member
      - serial
      - reason
      properties:
        member:
          type: string
          description: "The certificate's holder, such as alpha/node/7."
        serial:
          type: string
          description: The serial number in hex.
        reason:
          type: string
          minLength: 1
          maxLength: 200
    CertificateValidity:
      type: object
      required:
      - namespace
      - subject
      - serial
      - valid_from
      - expires_at
      properties:
        namespace:
          type: string
          description: "The CA's namespace, or empty for a certificate of the gateway."
        subject:
          type: string
        serial:
          type: string
        valid_from:
          type: string
          format: date-time
        expires_at:
          type: string
          format: date-time
    ChangedNode:
      type: object
      required:
      - identity
      - revoked_join_token_id
      properties:
        identity:
          type: string
        revoked_join_token_id:
          type:
          - string
          - "null"
          description: "A revoked node's join token, if it was still usable. It is revoked too, because the node could use it to enroll under another id."
    ChangedNodes:
      type: object
      required:
      - nodes
      - question
      - consequences
      - version
      properties:
        nodes:
          type: array
          items:
            $ref: "#/components/schemas/ChangedNode"
          description: Empty after a dry run.
        question:
          type: string
          description: The question with which to ask a user for confirmation.
        consequences:
          type: array
          items:
            type: string
          description: Sentences that describe the change to a user.
        version:
          type: string
          description: Identifies the state of the nodes before the change.
    ClaimView:
      type: object
      description: A node's last report of the leader.
      required:
      - leader_id
      - term
      - at
      - matches_registry
      - refusal
      - superseded
      properties:
        leader_id:
          type: integer
        term:
          type: integer
          format: int64
          description: "The reported term, or 0 if the report had none."
        at:
          type: string
          format: date-time
        matches_registry:
          type: boolean
          description: Whether the gateway has recorded the same leader and term.
        refusal:
          type: string
          description: "The error that the node received, or empty if the report was accepted."
        superseded:
          type: boolean
          description: "Whether the node reported itself without a term, and another node has since taken over. Such a former leader only stops reporting, so it does not dispute the new one."
    ClusterReset:
      type: object
      additionalProperties: false
      required:
      - epoch
      - reason
      properties:
        epoch:
          type: integer
          minimum: 1
          format: int64
          description: "The current epoch, so that a repeated request cannot reset the namespace twice."
        force:
          type: boolean
          description: Whether to reset even though nodes are running.
        reason:
          type: string
          minLength: 1
          maxLength: 200
    ComparisonResult:
      type: object
      required:
      - unchanged
      properties:
        unchanged:
          type: array
          items:
            type: string
          description: The names of the namespaces for which applying the document would have no effect.
    Connection:
      type: object
      required:
      - from
      - certificate
      - token
      properties:
        from:
          type: string
        certificate:
          $ref: "#/components/schemas/Certificate"
        token:
          oneOf:
          - $ref: "#/components/schemas/NodeToken"
          - type: "null"
    CreatedJoinToken:
      type: object
      required:
      - id
      - state
      - identity
      - node_ids
      - ephemeral
      - description
      - uses
      - max_uses
      - last_enrolled
      - created_by
      - created_at
      - expires_at
      - revocation
      - token
      properties:
        id:
          type: string
        state:
          type: string
          enum:
          - usable
          - used
          - expired
          - revoked
        identity:
          type:
          - string
          - "null"
        node_ids:
          type:
          - string
          - "null"
        ephemeral:
          type: boolean
        description:
          type: string
        uses:
          type: integer
        max_uses:
          type: integer
        last_enrolled:
          type:
          - string
          - "null"
          description: The identity that the token enrolled last.
        created_by:
          type: string
        created_at:
          type: string
          format: date-time
        expires_at:
          type: string
          format: date-time
        revocation:
          oneOf:
          - $ref: "#/components/schemas/Revocation"
          - type: "null"
        token:
          type: string
          description: "The argument for `rollcall enroll`, which cannot be retrieved again."
    DeclaredNamespace:
      type: object
      additionalProperties: false
      required:
      - name
      - document
      properties:
        name:
          type: string
        document:
          $ref: "#/components/schemas/NamespaceDocument"
    DeletedNamespace:
      type: object
      required:
      - namespace
      - by
      - token_creator
      - display_name
      - at
      properties:
        namespace:
          type: string
        by:
          type: string
        token_creator:
          type:
          - string
          - "null"
          description: The user who created the personal or team token in `by`.
        display_name:
          type:
          - string
          - "null"
          description: The name of the OIDC user in `by`.
        at:
          type: string
          format: date-time
    DeletionResult:
      type: object
      required:
      - namespace
      - complete
      properties:
        namespace:
          type: string
        complete:
          type: boolean
    Error:
      type: object
      description: The body of every error response.
      required:
      - error
      - message
      properties:
        error:
          type: string
          description: "A stable reason, such as not_found or already_exists."
        message:
          type: string
    Event:
      type: object
      required:
      - id
      - line
      - time
      - kind
      - namespace
      - descriptions
      - caller
      - from
      - serial
      - method
      - reason
      - cause
      - message
      - remedy
      - action_id
      - nodes
      - origin
      properties:
        id:
          type: string
        line:
          type:
          - integer
          - "null"
          format: int64
          description: Null unless the token has a role in all namespaces.
        time:
          type: string
          format: date-time
        kind:
          type: string
          enum:
          - change
          - action
          - enrollment
          - configuration
          - gateway
          - access
          - refusal
          - console
        namespace:
          type: string
        descriptions:
          type: array
          items:
            type: string
        caller:
          type: string
        from:
          type: string
        serial:
          type: string
        method:
          type: string
        reason:
          type: string
        cause:
          type: string
        message:
          type: string
        remedy:
          type: string
        action_id:
          type: string
          description: "The ID that the records of one action share, or empty."
        nodes:
          type: array
          items:
            type: integer
          description: All nodes that the event concerns.
        origin:
          type: string
          enum:
          - audit_log
          - local
          - replicated
        change_cause:
          type: string
          description: "Why the registry has changed, such as eviction or metadata_update. The value is unknown if an earlier release made the change at another gateway. The change then happened before the event's time."
        repeats:
          $ref: "#/components/schemas/Repeats"
          description: "Set only with fold, if the event stands for several."
    EventList:
      type: object
      required:
      - since
      - has_older
      - audit_head
      - events
      properties:
        since:
          type:
          - string
          - "null"
          format: date-time
          description: The time back to which events were searched.
        shared_since:
          type: string
          format: date-time
          description: Set if changes that other gateways made before this time are missing.
        has_older:
          type: boolean
        next:
          type: string
          description: "Set if there is more to search, even if no events were found yet. Pass it as before."
        audit_head:
          type:
          - string
          - "null"
          description: Null unless the token has a role in all namespaces.
        events:
          type: array
          items:
            $ref: "#/components/schemas/Event"
    ExcludedNode:
      type: object
      description: A node that xDS responses omit.
      required:
      - node_id
      - reason
      properties:
        node_id:
          type: integer
        reason:
          type: string
    Gateway:
      type: object
      required:
      - id
      - state
      - node_address
      - console_url
      - version
      - started_at
      - owned_namespaces
      - is_self
      - lag
      - reported_at
      properties:
        id:
          type: string
        state:
          type: string
          enum:
          - running
          - stopped
          - lost
        node_address:
          type: string
        console_url:
          type: string
        version:
          type: string
        started_at:
          type: string
          format: date-time
        owned_namespaces:
          type: integer
        is_self:
          type: boolean
        lag:
          type:
          - integer
          - "null"
          format: int64
          description: The number of changes in the store that the gateway had not yet applied. Null unless the gateway is running and the token has a role in all namespaces.
        reported_at:
          type: string
          format: date-time
    GatewayList:
      type: object
      required:
      - gateways
      properties:
        gateways:
          type: array
          items:
            $ref: "#/components/schemas/Gateway"
    History:
      type: object
      required:
      - interval
      - sampled_at
      - leaders
      - joined
      - left
      - ready
      - failed
      properties:
        interval:
          $ref: "#/components/schemas/Duration"
          description: The time between two samples.
        sampled_at:
          type: string
          format: date-time
          description: The time of the last sample in each list.
        leaders:
          type: array
          items:
            $ref: "#/components/schemas/LeaderSpan"
        joined:
          type: array
          items:
            type: integer
        left:
          type: array
          items:
            type: integer
        ready:
          type: array
          items:
            type: integer
          description: The number of ready nodes at each sample.
        failed:
          type: array
          items:
            type: integer
          description: The number of failed nodes at each sample.
    Incident:
      type: object
      required:
      - namespace
      - health
      - start
      - end
      - cause
      - summary
      - node_id
      - message
      - mute_reason
      properties:
        namespace:
          type:
          - string
          - "null"
          description: "Null if the health is unknown, which applies to all namespaces."
        health:
          type: string
          enum:
          - down
          - degraded
          - unknown
          description: The health is unknown for a time in which no gateway could record incidents.
        start:
          type: string
          format: date-time
        end:
          type:
          - string
          - "null"
          format: date-time
          description: Null while the incident lasts.
        cause:
          type: string
          description: "The cause of the first issue, or not_observed."
        summary:
          type: string
        node_id:
          type:
          - integer
          - "null"
          description: The node from which the message comes.
        message:
          type: string
          description: "A node's own text, or empty. Show it only as a quotation."
        mute_reason:
          type:
          - string
          - "null"
          description: Set if the incident began during a mute.
    IncidentList:
      type: object
      required:
      - recorded_since
      - has_older
      - incidents
      properties:
        recorded_since:
          type: string
          format: date-time
          description: "Before this time, the absence of an incident means nothing."
        has_older:
          type: boolean
          description: Whether more than 1000 incidents match.
        incidents:
          type: array
          items:
            $ref: "#/components/schemas/Incident"
    Issue:
      type: object
      required:
      - severity
      - cause
      - summary
      - since
      - consequence
      - remedy
      - last_resort
      - nodes
      - message
      properties:
        severity:
          type: string
          enum:
          - problem
          - warning
        cause:
          type: string
          description: "The reason of the affected nodes, an alarm's type, leader_conflict, no_leader, refused, loopback_address, address_lost, duplicate_address, awaiting_readmission, restart_loop, flapping, clock_skew or store_unwritable."
        summary:
          type: string
        since:
          type: string
          format: date-time
        consequence:
          type: string
        remedy:
          type: string
          description: "The next step, which destroys nothing."
        last_resort:
          type: string
          description: "What to do if the remedy cannot work, and what that destroys. May be empty."
        nodes:
          type: array
          maxItems: 3
          items:
            type: integer
          description: The ids of the first affected nodes.
        message:
          type: string
          description: "The first node's own text, or an empty string. Show it only as a quotation."
    JoinProgress:
      type: object
      required:
      - connected
      - steps
      properties:
        connected:
          type: boolean
        steps:
          type: array
          items:
            $ref: "#/components/schemas/JoinStep"
    JoinStep:
      type: object
      required:
      - name
      - state
      - detail
      - remedy
      - refusal
      properties:
        name:
          type: string
        state:
          type: string
          enum:
          - waiting
          - done
          - failed
        detail:
          type: string
        remedy:
          type: string
        refusal:
          oneOf:
          - $ref: "#/components/schemas/LastRefusal"
          - type: "null"
    JoinToken:
      type: object
      required:
      - id
      - state
      - identity
      - node_ids
      - ephemeral
      - description
      - uses
      - max_uses
      - last_enrolled
      - created_by
      - created_at
      - expires_at
      - revocation
      properties:
        id:
          type: string
        state:
          type: string
          enum:
          - usable
          - used
          - expired
          - revoked
        identity:
          type:
          - string
          - "null"
        node_ids:
          type:
          - string
          - "null"
        ephemeral:
          type: boolean
        description:
          type: string
        uses:
          type: integer
        max_uses:
          type: integer
        last_enrolled:
          type:
          - string
          - "null"
          description: The identity that the token enrolled last.
        created_by:
          type: string
        created_at:
          type: string
          format: date-time
        expires_at:
          type: string
          format: date-time
        revocation:
          oneOf:
          - $ref: "#/components/schemas/Revocation"
          - type: "null"
    JoinTokenList:
      type: object
      required:
      - join_tokens
      properties:
        join_tokens:
          type: array
          items:
            $ref: "#/components/schemas/JoinToken"
    LastRefusal:
      type: object
      required:
      - reason
      - time
      - address
      - verified
      properties:
        reason:
          type: string
        time:
          type: string
          format: date-time
        address:
          type: string
          description: Empty if no CA of the namespace has signed the certificate.
        verified:
          type: boolean
          description: "False for a failed handshake, in which any client can claim to be the node."
    Leader:
      type: object
      required:
      - node_id
      - host
      - port
      properties:
        node_id:
          type: integer
        host:
          type: string
        port:
          type: integer
    LeaderConflict:
      type: object
      description: "Two nodes were reported as the leader of one term. In term 0, both keep reporting themselves."
      required:
      - term
      - leader_id
      - claimant_id
      - reported_by
      properties:
        term:
          type: integer
          format: int64
        leader_id:
          type: integer
          description: The node that remains the recorded leader.
        claimant_id:
          type: integer
        reported_by:
          type: integer
    LeaderSpan:
      type: object
      required:
      - since
      - node_id
      - term
      properties:
        since:
          type: string
          format: date-time
        node_id:
          type:
          - integer
          - "null"
        term:
          type: integer
          format: int64
    Mute:
      type: object
      required:
      - by
      - reason
      - until
      properties:
        by:
          type: string
          description: The user or API token that muted the cluster.
        reason:
          type: string
        until:
          type: string
          format: date-time
    Namespace:
      type: object
      required:
      - name
      - team
      - managed
      - imported
      - throwaway
      - faults_muted
      - health
      - since
      - mute
      - expected
      - software
      - revision
      - epoch
      - run
      - bootstrap
      - bootstrap_policy
      - term
      - leader
      - conflict
      - nodes
      - issues
      - leader_since
      - settings
      - document
      - enrollment
      - xds
      properties:
        name:
          type: string
        team:
          type:
          - string
          - "null"
          description: The team that owns the namespace.
        managed:
          type: boolean
          description: False if the namespace has an external CA.
        imported:
          type: boolean
          description: Whether the configuration file defines the namespace.
        throwaway:
          type: boolean
          description: Whether the gateway deletes the namespace when it is idle.
        faults_muted:
          type: boolean
          description: "Whether the cluster needs no attention even if it is degraded or down. True for a muted or throwaway namespace, unless two nodes claim to lead."
        health:
          type: string
          enum:
          - down
          - degraded
          - unknown
          - forming
          - healthy
          - empty
          description: Unknown while this gateway's state is stale or its store is unwritable.
        since:
          type:
          - string
          - "null"
          format: date-time
          description: When the oldest present fault began. Null unless the cluster is down or degraded.
        mute:
          oneOf:
          - $ref: "#/components/schemas/Mute"
          - type: "null"
          description: Null unless the cluster is muted now.
        expected:
          type: integer
          description: The number of nodes that should be ready.
        software:
          type: string
          description: "What the members run, such as etcd, or an empty string."
        revision:
          type: integer
          format: int64
        epoch:
          type: integer
          format: int64
        run:
          type:
          - string
          - "null"
          description: "The name of the epoch's run, or null if it has none."
        bootstrap:
          type: string
          enum:
          - open
          - granted
          - confirmed
        bootstrap_policy:
          $ref: "#/components/schemas/BootstrapPolicy"
        term:
          type: integer
          format: int64
        leader:
          oneOf:
          - $ref: "#/components/schemas/Leader"
          - type: "null"
        conflict:
          oneOf:
          - $ref: "#/components/schemas/LeaderConflict"
          - type: "null"
        nodes:
          $ref: "#/components/schemas/NodeCounts"
        issues:
          type: array
          items:
            $ref: "#/components/schemas/Issue"
        leader_since:
          type:
          - string
          - "null"
          format: date-time
        settings:
          $ref: "#/components/schemas/NamespaceDocument"
          description: The settings in effect.
        document:
          oneOf:
          - $ref: "#/components/schemas/NamespaceDocument"
          - type: "null"
          description: The explicitly set keys that the caller may set. Null unless the namespace is managed.
        enrollment:
          oneOf:
          - $ref: "#/components/schemas/NamespaceEnrollment"
          - type: "null"
          description: Null unless the namespace is managed.
        deletion_warning:
          type: string
          description: Names the members with disks that a deletion would lock out. Absent if there are none.
        xds:
          $ref: "#/components/schemas/Xds"
    NamespaceChange:
      type: object
      additionalProperties: false
      properties:
        document:
          $ref: "#/components/schemas/NamespaceDocument"
        files:
          type: object
          additionalProperties:
            type: string
          description: "The content of each file of an external CA in base64, by its path as the document writes it."
        reason:
          type: string
          minLength: 1
          maxLength: 200
          description: The reason for the audit log.
        reset_omitted:
          type: boolean
          description: "Only for PUT without trust_only. Resets each key that the last such request named and this document omits, if the key still has that value and the caller may change it. A document with only an external CA resets nothing."
    NamespaceChangeResult:
      type: object
      description: The result of a dry run has only the required fields.
      required:
      - name
      - result
      - changes
      properties:
        name:
          type: string
        result:
          type: string
          enum:
          - created
          - updated
          - unchanged
        changes:
          type: array
          items:
            type: string
          description: "The keys that differ, such as crl or quota-nodes."
        resets:
          type: array
          items:
            type: string
          description: Those of the changes that come from reset_omitted. Absent if there are none.
        warnings:
          type: array
          items:
            type: string
          description: What the caller should know about the changes. Absent if there is nothing.
        team:
          type:
          - string
          - "null"
          description: The team that owns the namespace.
        managed:
          type: boolean
          description: False if the namespace has an external CA.
        imported:
          type: boolean
          description: Whether the configuration file defines the namespace.
        settings:
          $ref: "#/components/schemas/NamespaceDocument"
          description: The settings in effect.
        document:
          oneOf:
          - $ref: "#/components/schemas/NamespaceDocument"
          - type: "null"
          description: The explicitly set keys that the caller may set. Null unless the namespace is managed.
        enrollment:
          oneOf:
          - $ref: "#/components/schemas/NamespaceEnrollment"
          - type: "null"
          description: Null unless the namespace is managed.
        deletion_warning:
          type: string
          description: Names the members with disks that a deletion would lock out. Absent if there are none.
    NamespaceComparison:
      type: object
      additionalProperties: false
      properties:
        namespaces:
          type: array
          items:
            $ref: "#/components/schemas/DeclaredNamespace"
        reset_omitted:
          type: boolean
          description: Whether the documents would be applied with this field.
    NamespaceConfiguration:
      type: object
      required:
      - name
      - team
      - managed
      - imported
      - settings
      - document
      - enrollment
      properties:
        name:
          type: string
        team:
          type:
          - string
          - "null"
          description: The team that owns the namespace.
        managed:
          type: boolean
          description: False if the namespace has an external CA.
        imported:
          type: boolean
          description: Whether the configuration file defines the namespace.
        settings:
          $ref: "#/components/schemas/NamespaceDocument"
          description: The settings in effect.
        document:
          oneOf:
          - $ref: "#/components/schemas/NamespaceDocument"
          - type: "null"
          description: The explicitly set keys that the caller may set. Null unless the namespace is managed.
        enrollment:
          oneOf:
          - $ref: "#/components/schemas/NamespaceEnrollment"
          - type: "null"
          description: Null unless the namespace is managed.
        deletion_warning:
          type: string
          description: Names the members with disks that a deletion would lock out. Absent if there are none.
    NamespaceDeletion:
      type: object
      additionalProperties: false
      required:
      - confirm
      properties:
        confirm:
          type: string
          description: The namespace's name.
        force:
          type: boolean
          description: "Deletes a team's namespace even if it expects members with disks. Otherwise, the request is refused with `members_expected`, and the message names them."
        reason:
          type: string
          minLength: 1
          maxLength: 200
          description: The reason for the audit log.
    NamespaceEnrollment:
      type: object
      required:
      - created_by
      - created_at
      - pod_credential_lifetime
      - kubernetes_join_token
      - kubernetes_audience
      - cas
      - identities
      - outdated_identities
      properties:
        created_by:
          type: string
        created_at:
          type: string
          format: date-time
        pod_credential_lifetime:
          $ref: "#/components/schemas/Duration"
        kubernetes_join_token:
          type:
          - string
          - "null"
          description: "The join token for pods, which contains no secret."
        kubernetes_audience:
          type: string
          description: The audience that a pod's service account token needs.
        cas:
          type: array
          items:
            $ref: "#/components/schemas/Ca"
          description: "The trusted CAs, oldest first."
        identities:
          type: integer
          description: The number of identities in the state enrolled.
        outdated_identities:
          type: integer
          description: The number of those identities that have not installed the current gateway addresses and CAs.
    NamespaceList:
      type: object
      required:
      - namespaces
      - unserved
      - gateway_issues
      properties:
        namespaces:
          type: array
          items:
            $ref: "#/components/schemas/NamespaceSummary"
        unserved:
          type: array
          items:
            $ref: "#/components/schemas/UnservedNamespace"
          description: The namespaces that have data but are not served. Empty without a role in all namespaces.
        gateway_issues:
          type: array
          items:
            $ref: "#/components/schemas/Issue"
          description: The issues that concern no served namespace. Empty without a role in all namespaces.
    NamespaceSummary:
      type: object
      required:
      - name
      - team
      - managed
      - imported
      - throwaway
      - faults_muted
      - health
      - since
      - mute
      - expected
      - software
      - revision
      - epoch
      - run
      - bootstrap
      - bootstrap_policy
      - term
      - leader
      - conflict
      - nodes
      - issues
      - leader_since
      properties:
        name:
          type: string
        team:
          type:
          - string
          - "null"
          description: The team that owns the namespace.
        managed:
          type: boolean
          description: False if the namespace has an external CA.
        imported:
          type: boolean
          description: Whether the configuration file defines the namespace.
        throwaway:
          type: boolean
          description: Whether the gateway deletes the namespace when it is idle.
        faults_muted:
          type: boolean
          description: "Whether the cluster needs no attention even if it is degraded or down. True for a muted or throwaway namespace, unless two nodes claim to lead."
        health:
          type: string
          enum:
          - down
          - degraded
          - unknown
          - forming
          - healthy
          - empty
          description: Unknown while this gateway's state is stale or its store is unwritable.
        since:
          type:
          - string
          - "null"
          format: date-time
          description: When the oldest present fault began. Null unless the cluster is down or degraded.
        mute:
          oneOf:
          - $ref: "#/components/schemas/Mute"
          - type: "null"
          description: Null unless the cluster is muted now.
        expected:
          type: integer
          description: The number of nodes that should be ready.
        software:
          type: string
          description: "What the members run, such as etcd, or an empty string."
        revision:
          type: integer
          format: int64
        epoch:
          type: integer
          format: int64
        run:
          type:
          - string
          - "null"
          description: "The name of the epoch's run, or null if it has none."
        bootstrap:
          type: string
          enum:
          - open
          - granted
          - confirmed
        bootstrap_policy:
          $ref: "#/components/schemas/BootstrapPolicy"
        term:
          type: integer
          format: int64
        leader:
          oneOf:
          - $ref: "#/components/schemas/Leader"
          - type: "null"
        conflict:
          oneOf:
          - $ref: "#/components/schemas/LeaderConflict"
          - type: "null"
        nodes:
          $ref: "#/components/schemas/NodeCounts"
        issues:
          type: array
          items:
            $ref: "#/components/schemas/Issue"
        leader_since:
          type:
          - string
          - "null"
          format: date-time
    NewAccess:
      type: object
      additionalProperties: false
      required:
      - role
      properties:
        role:
          $ref: "#/components/schemas/Role"
        teams:
          type: array
          items:
            type: string
          description: The names of existing teams.
        namespaces:
          type: array
          items:
            type: string
          description: Required unless teams or all_namespaces is set.
        all_namespaces:
          type: boolean
        additional_roles:
          type: array
          items:
            $ref: "#/components/schemas/NewRole"
    NewAccount:
      type: object
      additionalProperties: false
      required:
      - user
      - role
      properties:
        user:
          type: string
        role:
          $ref: "#/components/schemas/Role"
        teams:
          type: array
          items:
            type: string
          description: The names of existing teams.
        namespaces:
          type: array
          items:
            type: string
          description: Required unless teams or all_namespaces is set.
        all_namespaces:
          type: boolean
        additional_roles:
          type: array
          items:
            $ref: "#/components/schemas/NewRole"
    NewApiToken:
      type: object
      additionalProperties: false
      required:
      - name
      - role
      properties:
        name:
          type: string
        role:
          $ref: "#/components/schemas/Role"
        teams:
          type: array
          items:
            type: string
          description: The names of existing teams.
        namespaces:
          type: array
          items:
            type: string
          description: Required unless teams or all_namespaces is set.
        all_namespaces:
          type: boolean
        additional_roles:
          type: array
          items:
            $ref: "#/components/schemas/NewRole"
        lifetime:
          $ref: "#/components/schemas/Duration"
          description: From 1d to 366d. The default is 90d.
        renews:
          type: string
          description: "The SHA-256 hash, in hexadecimal, of a token with this name and these roles. A new token is created only if that one is unknown, has expired, or is in the last tenth of its lifetime. The old token works until it expires. A revoked token is refused with `token_revoked`."
    NewJoinToken:
      type: object
      additionalProperties: false
      properties:
        identity:
          type: string
          description: "The one identity that the token enrolls, such as node/3, operator/ana or reader/prometheus. If that identity is already enrolled, its key is replaced. Cannot be combined with node_ids."
        node_ids:
          type: string
          description: "The range from which each node gets the lowest free id. Without identity, the default is 1-2147483647."
        max_uses:
          type: integer
          minimum: 1
          maximum: 10000
          description: The default is 1.
        lifetime:
          $ref: "#/components/schemas/Duration"
          description: From 1s to 366d. The default is 1h.
        ephemeral:
          type: boolean
          description: Whether each identity is forgotten once its node is gone and its last certificate has expired. Cannot be combined with identity.
        description:
          type: string
          maxLength: 200
    NewMute:
      type: object
      additionalProperties: false
      required:
      - duration
      - reason
      properties:
        duration:
          $ref: "#/components/schemas/Duration"
          description: "How long the mute lasts, from 1s to 7d."
        reason:
          type: string
          minLength: 1
          maxLength: 200
    NewNamespace:
      type: object
      additionalProperties: false
      required:
      - name
      properties:
        name:
          type: string
          description: "1 to 63 lowercase letters, digits and hyphens."
        document:
          $ref: "#/components/schemas/NamespaceDocument"
        files:
          type: object
          additionalProperties:
            type: string
          description: "The content of each file of an external CA in base64, by its path as the document writes it."
        reason:
          type: string
          minLength: 1
          maxLength: 200
          description: The reason for the audit log.
        reset_omitted:
          type: boolean
          description: "Only for PUT without trust_only. Resets each key that the last such request named and this document omits, if the key still has that value and the caller may change it. A document with only an external CA resets nothing."
    NewRole:
      type: object
      additionalProperties: false
      required:
      - role
      properties:
        role:
          $ref: "#/components/schemas/Role"
        teams:
          type: array
          items:
            type: string
          description: The names of existing teams.
        namespaces:
          type: array
          items:
            type: string
          description: Required unless teams or all_namespaces is set.
        all_namespaces:
          type: boolean
    NewTeam:
      type: object
      additionalProperties: false
      required:
      - name
      properties:
        name:
          type: string
          pattern: "^[a-z0-9]{1,32}$"
        max_namespaces:
          type: integer
          minimum: 0
          maximum: 1000
          description: The default for a new team is 10.
        adopt:
          type: boolean
          description: "Gives the team the existing namespaces with its prefix, with their keys and history."
    Node:
      type: object
      description: "The optional fields are present while the node is registered. Every node has node_id, and a missing member also has address."
      required:
      - identity
      - name
      - state
      - reason
      - message
      - since
      - enrollment
      - certificate_expires_at
      properties:
        identity:
          type: string
          description: "For example, node/3, operator/ana or reader/prometheus."
        name:
          type:
          - string
          - "null"
          description: "The pod's name, or the unverified name that the machine reported when it enrolled."
        node_id:
          type: integer
        state:
          type: string
          enum:
          - ready
          - joining
          - unready
          - suspected
          - failed
          - offline
          - operator
          - reader
          description: "An offline node has stopped in an orderly way, or is enrolled but not registered. Operators and readers never register."
        reason:
          type: string
          enum:
          - ""
          - creating_the_cluster
          - waiting_for_the_bootstrap
          - waiting_for_another_run
          - starting
          - earlier_epoch
          - reported_failure
          - no_heartbeats
          - stopped
          - cluster_reset
          - cannot_start
          - cannot_serve
          - rejoining
          - no_ready_member
          description: Why a registered node or a missing member is not ready. Otherwise empty.
        message:
          type: string
          description: "The node's own explanation, truncated after 200 characters, or an empty string. A node can send any text, so show it only as a quotation."
        since:
          type:
          - string
          - "null"
          format: date-time
          description: The time since which the node has not been ready. Null if the reason is empty.
        address:
          type: string
          description: The node's last host and port.
        host:
          type: string
        port:
          type: integer
        source_address:
          type:
          - string
          - "null"
          description: "The IP address from which the node began its session or last changed its details. It differs from host behind NAT or a proxy, which alone is no fault."
        capabilities:
          type: array
          items:
            type: string
        last_seen:
          type: string
          format: date-time
        joined_at:
          type: string
          format: date-time
        epoch:
          type: integer
          format: int64
          description: The epoch in which the node registered.
        run:
          type:
          - string
          - "null"
          description: "The name of the node's run, or null if it has none."
        metadata:
          type: object
          additionalProperties:
            type: string
        client_version:
          type:
          - string
          - "null"
          description: Null if the client did not send its Rollcall version.
        leader:
          type: boolean
        bootstrap_node:
          type: boolean
        leader_claim:
          oneOf:
          - $ref: "#/components/schemas/ClaimView"
          - type: "null"
        likely_cause:
          type:
          - string
          - "null"
          description: "An error reason such as TOKEN_EXPIRED, if it explains why the node sends no heartbeats."
        leader_eligible:
          type: boolean
        enrollment:
          oneOf:
          - $ref: "#/components/schemas/NodeEnrollment"
          - type: "null"
        certificate_expires_at:
          type:
          - string
          - "null"
          format: date-time
          description: Null unless the node has an external CA and is connected to this gateway.
    NodeCounts:
      type: object
      description: "Counts the registered nodes, and the members with a disk that are missing."
      required:
      - total
      - ready
      - joining
      - unready
      - suspected
      - failed
      - offline
      properties:
        total:
          type: integer
        ready:
          type: integer
        joining:
          type: integer
        unready:
          type: integer
        suspected:
          type: integer
        failed:
          type: integer
        offline:
          type: integer
    NodeDetails:
      type: object
      required:
      - identity
      - name
      - state
      - reason
      - message
      - since
      - enrollment
      - certificate_expires_at
      - namespace
      properties:
        identity:
          type: string
          description: "For example, node/3, operator/ana or reader/prometheus."
        name:
          type:
          - string
          - "null"
          description: "The pod's name, or the unverified name that the machine reported when it enrolled."
        node_id:
          type: integer
        state:
          type: string
          enum:
          - ready
          - joining
          - unready
          - suspected
          - failed
          - offline
          - operator
          - reader
          description: "An offline node has stopped in an orderly way, or is enrolled but not registered. Operators and readers never register."
        reason:
          type: string
          enum:
          - ""
          - creating_the_cluster
          - waiting_for_the_bootstrap
          - waiting_for_another_run
          - starting
          - earlier_epoch
          - reported_failure
          - no_heartbeats
          - stopped
          - cluster_reset
          - cannot_start
          - cannot_serve
          - rejoining
          - no_ready_member
          description: Why a registered node or a missing member is not ready. Otherwise empty.
        message:
          type: string
          description: "The node's own explanation, truncated after 200 characters, or an empty string. A node can send any text, so show it only as a quotation."
        since:
          type:
          - string
          - "null"
          format: date-time
          description: The time since which the node has not been ready. Null if the reason is empty.
        address:
          type: string
          description: The node's last host and port.
        host:
          type: string
        port:
          type: integer
        source_address:
          type:
          - string
          - "null"
          description: "The IP address from which the node began its session or last changed its details. It differs from host behind NAT or a proxy, which alone is no fault."
        capabilities:
          type: array
          items:
            type: string
        last_seen:
          type: string
          format: date-time
        joined_at:
          type: string
          format: date-time
        epoch:
          type: integer
          format: int64
          description: The epoch in which the node registered.
        run:
          type:
          - string
          - "null"
          description: "The name of the node's run, or null if it has none."
        metadata:
          type: object
          additionalProperties:
            type: string
        client_version:
          type:
          - string
          - "null"
          description: Null if the client did not send its Rollcall version.
        leader:
          type: boolean
        bootstrap_node:
          type: boolean
        leader_claim:
          oneOf:
          - $ref: "#/components/schemas/ClaimView"
          - type: "null"
        likely_cause:
          type:
          - string
          - "null"
          description: "An error reason such as TOKEN_EXPIRED, if it explains why the node sends no heartbeats."
        leader_eligible:
          type: boolean
        enrollment:
          oneOf:
          - $ref: "#/components/schemas/NodeEnrollment"
          - type: "null"
        certificate_expires_at:
          type:
          - string
          - "null"
          format: date-time
          description: Null unless the node has an external CA and is connected to this gateway.
        namespace:
          type: string
        heartbeat_age:
          $ref: "#/components/schemas/Duration"
        revision:
          type: integer
          format: int64
        incarnation:
          type: string
          description: "An unsigned 64-bit number. It is a string, because JavaScript's numbers cannot hold it."
        connections:
          type: array
          items:
            $ref: "#/components/schemas/Connection"
    NodeEnrollment:
      type: object
      required:
      - state
      - ephemeral
      - key_fingerprint
      - join_token_id
      - pod
      - enrolled_at
      - renewed_at
      - ca_generation
      - outdated
      - revocation
      properties:
        state:
          type: string
          enum:
          - enrolled
          - expired
          - revoked
          description: "An expired identity has not renewed for 30 days, and needs a new join token."
        ephemeral:
          type: boolean
        key_fingerprint:
          type: string
          description: "The SHA-256 hash of the public key, in base64url."
        join_token_id:
          type:
          - string
          - "null"
        pod:
          type:
          - string
          - "null"
          description: The name of the pod that enrolled the key.
        enrolled_at:
          type: string
          format: date-time
        renewed_at:
          type: string
          format: date-time
          description: "The last renewal. After a restart, or if another gateway renewed the identity, this time can be up to ten minutes behind."
        ca_generation:
          type: integer
          description: The CA that issued the last certificate.
        outdated:
          type: boolean
          description: "Whether the identity can renew, but has not installed the current gateway addresses and CAs."
        revocation:
          oneOf:
          - $ref: "#/components/schemas/Revocation"
          - type: "null"
    NodeList:
      type: object
      required:
      - namespace
      - revision
      - matched
      - nodes
      properties:
        namespace:
          type: string
        revision:
          type: integer
          format: int64
        matched:
          type: integer
          description: The number of matching nodes on all pages.
        nodes:
          type: array
          items:
            $ref: "#/components/schemas/Node"
    NodeSelection:
      type: object
      description: "Nothing is changed unless all nodes are listed and the caller may change them. The nodes are then changed in order, until one fails or 20 seconds have passed. The error then names the nodes that were changed."
      additionalProperties: false
      required:
      - nodes
      - reason
      properties:
        nodes:
          type: array
          minItems: 1
          maxItems: 100
          items:
            type: string
          description: "Each is a node id, node/ID, operator/NAME or reader/NAME."
        reason:
          type: string
          minLength: 1
          maxLength: 200
          description: The reason for the audit log.
        dry_run:
          type: boolean
          description: Whether to only check and describe the change.
        version:
          type: string
          description: The version of a dry run. The request is refused if a node has changed since.
    NodeToken:
      type: object
      required:
      - id
      - expires_at
      properties:
        id:
          type: string
        expires_at:
          type: string
          format: date-time
    OidcUser:
      type: object
      required:
      - user
      - display_name
      - signed_in
      - api_tokens
      properties:
        user:
          type: string
          description: "The name that identifies the user, such as oidc/4711."
        display_name:
          type: string
          description: A name that the user may have chosen.
        signed_in:
          type: boolean
        api_tokens:
          type: integer
          description: The number of valid personal tokens.
    OidcUserList:
      type: object
      required:
      - oidc_users
      properties:
        oidc_users:
          type: array
          items:
            $ref: "#/components/schemas/OidcUser"
    PasswordReset:
      type: object
      required:
      - name
      - secret
      - credentials
      properties:
        name:
          type: string
          description: The name of the account or API token.
        secret:
          type: string
          description: "The password or token, which cannot be retrieved again."
        credentials:
          type: array
          items:
            $ref: "#/components/schemas/RemainingCredential"
          description: "What the user created, and the tokens of the teams and namespaces in which the user lost a role."
    Quota:
      type: object
      required:
      - resource
      - quota
      - used
      - value
      properties:
        resource:
          type: string
          description: "What is limited, such as live nodes or watches."
        quota:
          type: string
          description: The setting that determines the limit.
        used:
          type:
          - integer
          - "null"
          format: int64
          description: Null for a rate limit.
        value:
          type: integer
          format: int64
          description: The limit in effect. Sizes are in bytes.
    QuotaList:
      type: object
      required:
      - namespace
      - quotas
      properties:
        namespace:
          type: string
        quotas:
          type: array
          items:
            $ref: "#/components/schemas/Quota"
    Reason:
      type: object
      additionalProperties: false
      required:
      - reason
      properties:
        reason:
          type: string
          minLength: 1
          maxLength: 200
          description: The reason for the audit log.
    RefusalCount:
      type: object
      required:
      - reason
      - count
      - remedy
      properties:
        reason:
          type: string
          description: The error reason that callers receive.
        count:
          type: integer
          format: int64
        remedy:
          type: string
    RemainingCredential:
      type: object
      description: A credential that keeps working although the caller that created it has lost its access.
      required:
      - name
      - access
      - created_by
      - revoke_path
      - command
      properties:
        name:
          type: string
        access:
          type: string
          description: A description for people to read.
        created_by:
          type: string
        revoke_path:
          type: string
          description: The console page on which the credential can be revoked.
        command:
          type:
          - string
          - "null"
          description: The command that revokes it. Null for an account.
    RemainingCredentials:
      type: object
      required:
      - credentials
      properties:
        credentials:
          type: array
          items:
            $ref: "#/components/schemas/RemainingCredential"
          description: "What the user created, and the tokens of the teams and namespaces in which the user lost a role."
    Repeats:
      type: object
      required:
      - count
      - since
      properties:
        count:
          type: integer
          description: "The number of events, including the latest."
        since:
          type: string
          format: date-time
          description: The time of the first.
        is_cut_off:
          type: boolean
          description: Set if the next page may have further repeats.
    Revocation:
      type: object
      required:
      - by
      - at
      - reason
      properties:
        by:
          type: string
        at:
          type: string
          format: date-time
        reason:
          type: string
    RevokedToken:
      type: object
      required:
      - id
      - revoked
      - remaining
      - warnings
      properties:
        id:
          type: string
        revoked:
          type: array
          items:
            $ref: "#/components/schemas/RemainingCredential"
          description: The credentials that this request revokes with the token.
        remaining:
          type: array
          items:
            $ref: "#/components/schemas/RemainingCredential"
          description: The credentials that keep working.
        warnings:
          type: array
          items:
            type: string
          description: What the token could have changed apart from those.
        signed_out_user:
          type: string
          description: "The OIDC user whose sessions and other tokens end with the token, if any."
    RoleHolder:
      type: object
      required:
      - kind
      - name
      - role
      - namespace
      properties:
        kind:
          type: string
          enum:
          - account
          - api_token
          - oidc_group
        name:
          type: string
        role:
          $ref: "#/components/schemas/Role"
        namespace:
          type:
          - string
          - "null"
          description: Null for a role in the whole team.
    Run:
      type: object
      description: The life of one epoch's cluster.
      required:
      - epoch
      - name
      - start
      - end
      - nodes
      - outcome
      - summary
      - node_id
      - message
      properties:
        epoch:
          type: integer
          format: int64
        name:
          type:
          - string
          - "null"
          description: Null if the nodes have named no run.
        start:
          type: string
          format: date-time
        end:
          type:
          - string
          - "null"
          format: date-time
          description: "Null while the run lasts, and if no gateway has recorded its end."
        nodes:
          type: integer
          description: The highest number of nodes that were ready at the same time.
        outcome:
          type: string
          enum:
          - running
          - finished
          - failed
          - lost
          description: "A run has failed if any node has, and is lost if its last members have vanished without a report."
        summary:
          type: string
          description: "What went wrong first, or an empty string."
        node_id:
          type:
          - integer
          - "null"
          description: The node that failed first.
        message:
          type: string
          description: "That node's own text, or empty. Show it only as a quotation."
    RunList:
      type: object
      required:
      - runs
      properties:
        runs:
          type: array
          items:
            $ref: "#/components/schemas/Run"
          description: "The latest 50 runs, newest first."
    Secret:
      type: object
      required:
      - name
      - secret
      properties:
        name:
          type: string
          description: The name of the account or API token.
        secret:
          type: string
          description: "The password or token, which cannot be retrieved again."
    Security:
      type: object
      required:
      - credentials
      - blocks
      - refusals
      properties:
        credentials:
          type: array
          items:
            $ref: "#/components/schemas/CertificateValidity"
        blocks:
          type: array
          items:
            $ref: "#/components/schemas/Block"
        refusals:
          type: array
          items:
            $ref: "#/components/schemas/RefusalCount"
    SignOut:
      type: object
      additionalProperties: false
      required:
      - user
      properties:
        user:
          type: string
          description: "The name in the list of OIDC users, such as oidc/4711."
    Status:
      type: object
      required:
      - namespace
      - health
      - since
      - mute
      - expected
      - software
      - revision
      - epoch
      - run
      - bootstrap
      - bootstrap_policy
      - term
      - leader
      - conflict
      - nodes
      - issues
      - registry_id
      - gateway_uptime
      properties:
        namespace:
          type: string
        health:
          type: string
          enum:
          - down
          - degraded
          - unknown
          - forming
          - healthy
          - empty
          description: Unknown while this gateway's state is stale or its store is unwritable.
        since:
          type:
          - string
          - "null"
          format: date-time
          description: When the oldest present fault began. Null unless the cluster is down or degraded.
        mute:
          oneOf:
          - $ref: "#/components/schemas/Mute"
          - type: "null"
          description: Null unless the cluster is muted now.
        expected:
          type: integer
          description: The number of nodes that should be ready.
        software:
          type: string
          description: "What the members run, such as etcd, or an empty string."
        revision:
          type: integer
          format: int64
        epoch:
          type: integer
          format: int64
        run:
          type:
          - string
          - "null"
          description: "The name of the epoch's run, or null if it has none."
        bootstrap:
          type: string
          enum:
          - open
          - granted
          - confirmed
        bootstrap_policy:
          $ref: "#/components/schemas/BootstrapPolicy"
        term:
          type: integer
          format: int64
        leader:
          oneOf:
          - $ref: "#/components/schemas/Leader"
          - type: "null"
        conflict:
          oneOf:
          - $ref: "#/components/schemas/LeaderConflict"
          - type: "null"
        nodes:
          $ref: "#/components/schemas/NodeCounts"
        issues:
          type: array
          items:
            $ref: "#/components/schemas/Issue"
        registry_id:
          type: string
          description: Revisions are comparable only if they have the same registry id.
        gateway_uptime:
          $ref: "#/components/schemas/Duration"
    TargetGroup:
      type: object
      description: "An entry of Prometheus's HTTP service discovery, which rejects a list that has any other field."
      required:
      - targets
      - labels
      properties:
        targets:
          type: array
          items:
            type: string
          description: "The node's address, as host:port."
        labels:
          type: object
          additionalProperties:
            type: string
    Team:
      type: object
      required:
      - name
      - id
      - max_namespaces
      - namespaces
      properties:
        name:
          type: string
        id:
          type: string
          description: Distinguishes the team from deleted ones of the same name.
        max_namespaces:
          type: integer
        namespaces:
          type: array
          items:
            type: string
        changed:
          type: boolean
          description: Only in the response to a creation. False if the team already existed.
    TeamDetails:
      type: object
      required:
      - name
      - id
      - max_namespaces
      - namespaces
      - usage
      - roles
      - deletions
      properties:
        name:
          type: string
        id:
          type: string
          description: Distinguishes the team from deleted ones of the same name.
        max_namespaces:
          type: integer
        namespaces:
          type: array
          items:
            type: string
        changed:
          type: boolean
          description: Only in the response to a creation. False if the team already existed.
        usage:
          type: array
          items:
            $ref: "#/components/schemas/TeamUsage"
        roles:
          type:
          - array
          - "null"
          items:
            $ref: "#/components/schemas/RoleHolder"
          description: Null unless the caller administers the team. Omits the roles in all namespaces.
        deletions:
          type: array
          items:
            $ref: "#/components/schemas/DeletedNamespace"
          description: "The latest 50, newest first."
    TeamList:
      type: object
      required:
      - teams
      properties:
        teams:
          type: array
          items:
            $ref: "#/components/schemas/Team"
    TeamSettings:
      type: object
      additionalProperties: false
      required:
      - max_namespaces
      properties:
        max_namespaces:
          type: integer
          minimum: 0
          maximum: 1000
    TeamUsage:
      type: object
      required:
      - namespace
      - health
      - nodes
      - max_nodes
      - connections
      - max_connections
      properties:
        namespace:
          type: string
        health:
          type: string
        nodes:
          type: integer
          description: The nodes that hold a lease.
        max_nodes:
          type: integer
        connections:
          type: integer
          description: The connections to this gateway.
        max_connections:
          type: integer
    TokenRevocation:
      type: object
      additionalProperties: false
      properties:
        owner:
          type: string
          description: "The owner of a personal or team token, as in the list of tokens."
        id:
          type: string
          description: "The ID from a dry run. If another token has the name now, the request is refused."
        keep_credentials:
          type: boolean
          description: "Keeps the token's join tokens, operators and readers."
        dry_run:
          type: boolean
          description: Returns the same lists and changes nothing.
    UnservedNamespace:
      type: object
      required:
      - name
      - cause
      - nodes
      properties:
        name:
          type: string
        cause:
          type: string
          enum:
          - unconfigured
          - damaged
          - deleting
        nodes:
          type: integer
          description: "The number of stored nodes, or 0 if the data is damaged."
    Xds:
      type: object
      required:
      - streams
      - excluded_nodes
      - nacks
      - last_nack
      properties:
        streams:
          type: integer
        excluded_nodes:
          type: array
          items:
            $ref: "#/components/schemas/ExcludedNode"
        nacks:
          type: integer
          format: int64
          description: The number of responses that xDS clients have rejected since the gateway started.
        last_nack:
          oneOf:
          - $ref: "#/components/schemas/XdsNack"
          - type: "null"
    XdsNack:
      type: object
      description: An xDS client's rejection of a response.
      required:
      - at
      - client
      - resources
      - message
      properties:
        at:
          type: string
          format: date-time
        client:
          type: string
        resources:
          type: string
        message:
          type: string
    # <!-- end -->
