from google.protobuf import descriptor_pb2 as _descriptor_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor
PERMISSION_ANY_IDENTITY: Permission
PERMISSION_ANY_NODE: Permission
PERMISSION_CERTIFICATE_HOLDER: Permission
PERMISSION_FIELD_NUMBER: _ClassVar[int]
PERMISSION_NODE_ITSELF: Permission
PERMISSION_NODE_ITSELF_OR_OPERATOR: Permission
PERMISSION_OPERATOR: Permission
PERMISSION_UNSPECIFIED: Permission
SESSION_END_EXPIRED: SessionEnd
SESSION_END_REMOVED: SessionEnd
SESSION_END_REPLACED: SessionEnd
SESSION_END_RESET: SessionEnd
SESSION_END_UNKNOWN: SessionEnd
SESSION_END_UNSPECIFIED: SessionEnd
SUBJECT_FIELD_NUMBER: _ClassVar[int]
TRAFFIC_CHANGE: Traffic
TRAFFIC_FIELD_NUMBER: _ClassVar[int]
TRAFFIC_HEARTBEAT: Traffic
TRAFFIC_READ: Traffic
TRAFFIC_UNSPECIFIED: Traffic
permission: _descriptor.FieldDescriptor
subject: _descriptor.FieldDescriptor
traffic: _descriptor.FieldDescriptor

class BootstrapState(_message.Message):
    __slots__ = ["bootstrap_node_id", "confirmed", "epoch", "run"]
    BOOTSTRAP_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    CONFIRMED_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    RUN_FIELD_NUMBER: _ClassVar[int]
    bootstrap_node_id: int
    confirmed: bool
    epoch: int
    run: str
    def __init__(self, epoch: _Optional[int] = ..., bootstrap_node_id: _Optional[int] = ..., confirmed: bool = ..., run: _Optional[str] = ...) -> None: ...

class ClusterSummary(_message.Message):
    __slots__ = ["expected", "health", "issues", "nodes", "not_ready", "since", "software"]
    class NodesEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    EXPECTED_FIELD_NUMBER: _ClassVar[int]
    HEALTH_FIELD_NUMBER: _ClassVar[int]
    ISSUES_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    NOT_READY_FIELD_NUMBER: _ClassVar[int]
    SINCE_FIELD_NUMBER: _ClassVar[int]
    SOFTWARE_FIELD_NUMBER: _ClassVar[int]
    expected: int
    health: str
    issues: _containers.RepeatedCompositeFieldContainer[IssueSummary]
    nodes: _containers.ScalarMap[str, int]
    not_ready: _containers.RepeatedCompositeFieldContainer[NodeSummary]
    since: str
    software: str
    def __init__(self, health: _Optional[str] = ..., since: _Optional[str] = ..., expected: _Optional[int] = ..., software: _Optional[str] = ..., nodes: _Optional[_Mapping[str, int]] = ..., not_ready: _Optional[_Iterable[_Union[NodeSummary, _Mapping]]] = ..., issues: _Optional[_Iterable[_Union[IssueSummary, _Mapping]]] = ...) -> None: ...

class GetLeaderRequest(_message.Message):
    __slots__ = ["not_before"]
    NOT_BEFORE_FIELD_NUMBER: _ClassVar[int]
    not_before: Position
    def __init__(self, not_before: _Optional[_Union[Position, _Mapping]] = ...) -> None: ...

class GetLeaderResponse(_message.Message):
    __slots__ = ["branch", "conflict", "elected", "epoch", "leader", "message", "registry_id", "registry_version", "revision", "state_age_ms", "term"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    CONFLICT_FIELD_NUMBER: _ClassVar[int]
    ELECTED_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_VERSION_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    STATE_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    branch: int
    conflict: LeaderConflict
    elected: ProbeTarget
    epoch: int
    leader: NodeInfo
    message: str
    registry_id: str
    registry_version: int
    revision: int
    state_age_ms: int
    term: int
    def __init__(self, leader: _Optional[_Union[NodeInfo, _Mapping]] = ..., registry_version: _Optional[int] = ..., message: _Optional[str] = ..., revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., term: _Optional[int] = ..., conflict: _Optional[_Union[LeaderConflict, _Mapping]] = ..., branch: _Optional[int] = ..., state_age_ms: _Optional[int] = ..., elected: _Optional[_Union[ProbeTarget, _Mapping]] = ...) -> None: ...

class GetNodesRequest(_message.Message):
    __slots__ = ["capabilities", "excluded_node_id", "known_branch", "known_registry_id", "known_revision", "not_before", "page_size", "page_token", "requesting_node_id", "statuses"]
    CAPABILITIES_FIELD_NUMBER: _ClassVar[int]
    EXCLUDED_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    KNOWN_BRANCH_FIELD_NUMBER: _ClassVar[int]
    KNOWN_REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    KNOWN_REVISION_FIELD_NUMBER: _ClassVar[int]
    NOT_BEFORE_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    REQUESTING_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    STATUSES_FIELD_NUMBER: _ClassVar[int]
    capabilities: _containers.RepeatedScalarFieldContainer[str]
    excluded_node_id: int
    known_branch: int
    known_registry_id: str
    known_revision: int
    not_before: Position
    page_size: int
    page_token: str
    requesting_node_id: int
    statuses: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, requesting_node_id: _Optional[int] = ..., statuses: _Optional[_Iterable[str]] = ..., capabilities: _Optional[_Iterable[str]] = ..., known_revision: _Optional[int] = ..., known_registry_id: _Optional[str] = ..., page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., known_branch: _Optional[int] = ..., not_before: _Optional[_Union[Position, _Mapping]] = ..., excluded_node_id: _Optional[int] = ...) -> None: ...

class GetNodesResponse(_message.Message):
    __slots__ = ["branch", "epoch", "next_page_token", "nodes", "registry_id", "registry_version", "revision", "state_age_ms", "unchanged"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_VERSION_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    STATE_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    UNCHANGED_FIELD_NUMBER: _ClassVar[int]
    branch: int
    epoch: int
    next_page_token: str
    nodes: _containers.RepeatedCompositeFieldContainer[NodeInfo]
    registry_id: str
    registry_version: int
    revision: int
    state_age_ms: int
    unchanged: bool
    def __init__(self, nodes: _Optional[_Iterable[_Union[NodeInfo, _Mapping]]] = ..., registry_version: _Optional[int] = ..., revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., next_page_token: _Optional[str] = ..., unchanged: bool = ..., branch: _Optional[int] = ..., state_age_ms: _Optional[int] = ...) -> None: ...

class GetStatsRequest(_message.Message):
    __slots__ = ["not_before", "with_cluster"]
    NOT_BEFORE_FIELD_NUMBER: _ClassVar[int]
    WITH_CLUSTER_FIELD_NUMBER: _ClassVar[int]
    not_before: Position
    with_cluster: bool
    def __init__(self, not_before: _Optional[_Union[Position, _Mapping]] = ..., with_cluster: bool = ...) -> None: ...

class GetStatsResponse(_message.Message):
    __slots__ = ["active_nodes", "bootstrap_initiated", "bootstrap_node_id", "bootstrap_policy", "branch", "cluster", "epoch", "failed_nodes", "leader_id", "leader_node_id", "registry_id", "registry_version", "revision", "state_age_ms", "suspected_nodes", "term", "total_nodes", "uptime"]
    ACTIVE_NODES_FIELD_NUMBER: _ClassVar[int]
    BOOTSTRAP_INITIATED_FIELD_NUMBER: _ClassVar[int]
    BOOTSTRAP_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    BOOTSTRAP_POLICY_FIELD_NUMBER: _ClassVar[int]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    FAILED_NODES_FIELD_NUMBER: _ClassVar[int]
    LEADER_ID_FIELD_NUMBER: _ClassVar[int]
    LEADER_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_VERSION_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    STATE_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    SUSPECTED_NODES_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    TOTAL_NODES_FIELD_NUMBER: _ClassVar[int]
    UPTIME_FIELD_NUMBER: _ClassVar[int]
    active_nodes: int
    bootstrap_initiated: bool
    bootstrap_node_id: int
    bootstrap_policy: str
    branch: int
    cluster: ClusterSummary
    epoch: int
    failed_nodes: int
    leader_id: int
    leader_node_id: int
    registry_id: str
    registry_version: int
    revision: int
    state_age_ms: int
    suspected_nodes: int
    term: int
    total_nodes: int
    uptime: float
    def __init__(self, total_nodes: _Optional[int] = ..., active_nodes: _Optional[int] = ..., leader_id: _Optional[int] = ..., registry_version: _Optional[int] = ..., bootstrap_initiated: bool = ..., uptime: _Optional[float] = ..., revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., term: _Optional[int] = ..., suspected_nodes: _Optional[int] = ..., failed_nodes: _Optional[int] = ..., branch: _Optional[int] = ..., state_age_ms: _Optional[int] = ..., leader_node_id: _Optional[int] = ..., bootstrap_policy: _Optional[str] = ..., cluster: _Optional[_Union[ClusterSummary, _Mapping]] = ..., bootstrap_node_id: _Optional[int] = ...) -> None: ...

class HealthCheckRequest(_message.Message):
    __slots__ = ["enrollment_version", "revocations_sha256"]
    ENROLLMENT_VERSION_FIELD_NUMBER: _ClassVar[int]
    REVOCATIONS_SHA256_FIELD_NUMBER: _ClassVar[int]
    enrollment_version: str
    revocations_sha256: bytes
    def __init__(self, enrollment_version: _Optional[str] = ..., revocations_sha256: _Optional[bytes] = ...) -> None: ...

class HealthCheckResponse(_message.Message):
    __slots__ = ["branch", "epoch", "registry_id", "renewal_addresses", "revision", "revocations", "state_age_ms", "status", "timestamp", "version"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    RENEWAL_ADDRESSES_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    REVOCATIONS_FIELD_NUMBER: _ClassVar[int]
    STATE_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    branch: int
    epoch: int
    registry_id: str
    renewal_addresses: _containers.RepeatedScalarFieldContainer[str]
    revision: int
    revocations: str
    state_age_ms: int
    status: str
    timestamp: float
    version: str
    def __init__(self, status: _Optional[str] = ..., timestamp: _Optional[float] = ..., version: _Optional[str] = ..., revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., branch: _Optional[int] = ..., state_age_ms: _Optional[int] = ..., renewal_addresses: _Optional[_Iterable[str]] = ..., revocations: _Optional[str] = ...) -> None: ...

class HeartbeatRequest(_message.Message):
    __slots__ = ["enrollment_version", "incarnation", "node_id", "revocations_sha256"]
    ENROLLMENT_VERSION_FIELD_NUMBER: _ClassVar[int]
    INCARNATION_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    REVOCATIONS_SHA256_FIELD_NUMBER: _ClassVar[int]
    enrollment_version: str
    incarnation: int
    node_id: int
    revocations_sha256: bytes
    def __init__(self, node_id: _Optional[int] = ..., incarnation: _Optional[int] = ..., enrollment_version: _Optional[str] = ..., revocations_sha256: _Optional[bytes] = ...) -> None: ...

class HeartbeatResponse(_message.Message):
    __slots__ = ["branch", "ended", "epoch", "heartbeat_interval_ms", "node_timeout_ms", "registry_id", "registry_version", "renewal_addresses", "revision", "revocations", "state_age_ms", "status"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    ENDED_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_INTERVAL_MS_FIELD_NUMBER: _ClassVar[int]
    NODE_TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_VERSION_FIELD_NUMBER: _ClassVar[int]
    RENEWAL_ADDRESSES_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    REVOCATIONS_FIELD_NUMBER: _ClassVar[int]
    STATE_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    branch: int
    ended: SessionEnd
    epoch: int
    heartbeat_interval_ms: int
    node_timeout_ms: int
    registry_id: str
    registry_version: int
    renewal_addresses: _containers.RepeatedScalarFieldContainer[str]
    revision: int
    revocations: str
    state_age_ms: int
    status: str
    def __init__(self, status: _Optional[str] = ..., registry_version: _Optional[int] = ..., revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., ended: _Optional[_Union[SessionEnd, str]] = ..., branch: _Optional[int] = ..., heartbeat_interval_ms: _Optional[int] = ..., node_timeout_ms: _Optional[int] = ..., state_age_ms: _Optional[int] = ..., renewal_addresses: _Optional[_Iterable[str]] = ..., revocations: _Optional[str] = ...) -> None: ...

class IssueSummary(_message.Message):
    __slots__ = ["cause", "consequence", "last_resort", "message", "nodes", "remedy", "severity", "since", "summary"]
    CAUSE_FIELD_NUMBER: _ClassVar[int]
    CONSEQUENCE_FIELD_NUMBER: _ClassVar[int]
    LAST_RESORT_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    REMEDY_FIELD_NUMBER: _ClassVar[int]
    SEVERITY_FIELD_NUMBER: _ClassVar[int]
    SINCE_FIELD_NUMBER: _ClassVar[int]
    SUMMARY_FIELD_NUMBER: _ClassVar[int]
    cause: str
    consequence: str
    last_resort: str
    message: str
    nodes: _containers.RepeatedScalarFieldContainer[int]
    remedy: str
    severity: str
    since: str
    summary: str
    def __init__(self, severity: _Optional[str] = ..., cause: _Optional[str] = ..., summary: _Optional[str] = ..., since: _Optional[str] = ..., consequence: _Optional[str] = ..., remedy: _Optional[str] = ..., last_resort: _Optional[str] = ..., nodes: _Optional[_Iterable[int]] = ..., message: _Optional[str] = ...) -> None: ...

class LeaderConflict(_message.Message):
    __slots__ = ["claimant_id", "leader_id", "reported_by", "term"]
    CLAIMANT_ID_FIELD_NUMBER: _ClassVar[int]
    LEADER_ID_FIELD_NUMBER: _ClassVar[int]
    REPORTED_BY_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    claimant_id: int
    leader_id: int
    reported_by: int
    term: int
    def __init__(self, term: _Optional[int] = ..., leader_id: _Optional[int] = ..., claimant_id: _Optional[int] = ..., reported_by: _Optional[int] = ...) -> None: ...

class LeaderState(_message.Message):
    __slots__ = ["conflict", "leader_id", "term"]
    CONFLICT_FIELD_NUMBER: _ClassVar[int]
    LEADER_ID_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    conflict: LeaderConflict
    leader_id: int
    term: int
    def __init__(self, leader_id: _Optional[int] = ..., term: _Optional[int] = ..., conflict: _Optional[_Union[LeaderConflict, _Mapping]] = ...) -> None: ...

class MemberProcess(_message.Message):
    __slots__ = ["incarnation", "node_id", "pid", "start_time"]
    INCARNATION_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    PID_FIELD_NUMBER: _ClassVar[int]
    START_TIME_FIELD_NUMBER: _ClassVar[int]
    incarnation: int
    node_id: int
    pid: int
    start_time: int
    def __init__(self, node_id: _Optional[int] = ..., incarnation: _Optional[int] = ..., pid: _Optional[int] = ..., start_time: _Optional[int] = ...) -> None: ...

class NodeInfo(_message.Message):
    __slots__ = ["capabilities", "client_version", "epoch", "incarnation", "ip_address", "join_timestamp", "joining", "last_seen", "leader_ineligible", "metadata", "node_id", "port", "revision", "run", "status", "unready"]
    class MetadataEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    CAPABILITIES_FIELD_NUMBER: _ClassVar[int]
    CLIENT_VERSION_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    INCARNATION_FIELD_NUMBER: _ClassVar[int]
    IP_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    JOINING_FIELD_NUMBER: _ClassVar[int]
    JOIN_TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    LAST_SEEN_FIELD_NUMBER: _ClassVar[int]
    LEADER_INELIGIBLE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    PORT_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    RUN_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    UNREADY_FIELD_NUMBER: _ClassVar[int]
    capabilities: _containers.RepeatedScalarFieldContainer[str]
    client_version: str
    epoch: int
    incarnation: int
    ip_address: str
    join_timestamp: float
    joining: bool
    last_seen: float
    leader_ineligible: bool
    metadata: _containers.ScalarMap[str, str]
    node_id: int
    port: int
    revision: int
    run: str
    status: str
    unready: bool
    def __init__(self, node_id: _Optional[int] = ..., ip_address: _Optional[str] = ..., port: _Optional[int] = ..., capabilities: _Optional[_Iterable[str]] = ..., status: _Optional[str] = ..., last_seen: _Optional[float] = ..., join_timestamp: _Optional[float] = ..., metadata: _Optional[_Mapping[str, str]] = ..., incarnation: _Optional[int] = ..., revision: _Optional[int] = ..., joining: bool = ..., leader_ineligible: bool = ..., epoch: _Optional[int] = ..., unready: bool = ..., client_version: _Optional[str] = ..., run: _Optional[str] = ...) -> None: ...

class NodeProcess(_message.Message):
    __slots__ = ["pid", "scope", "start_time"]
    PID_FIELD_NUMBER: _ClassVar[int]
    SCOPE_FIELD_NUMBER: _ClassVar[int]
    START_TIME_FIELD_NUMBER: _ClassVar[int]
    pid: int
    scope: str
    start_time: int
    def __init__(self, scope: _Optional[str] = ..., pid: _Optional[int] = ..., start_time: _Optional[int] = ...) -> None: ...

class NodeSummary(_message.Message):
    __slots__ = ["address", "message", "node_id", "reason", "since", "state"]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    SINCE_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    address: str
    message: str
    node_id: int
    reason: str
    since: str
    state: str
    def __init__(self, node_id: _Optional[int] = ..., state: _Optional[str] = ..., reason: _Optional[str] = ..., since: _Optional[str] = ..., address: _Optional[str] = ..., message: _Optional[str] = ...) -> None: ...

class NodeUpdate(_message.Message):
    __slots__ = ["capabilities", "ip_address", "metadata", "port"]
    class MetadataEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    CAPABILITIES_FIELD_NUMBER: _ClassVar[int]
    IP_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    PORT_FIELD_NUMBER: _ClassVar[int]
    capabilities: _containers.RepeatedScalarFieldContainer[str]
    ip_address: str
    metadata: _containers.ScalarMap[str, str]
    port: int
    def __init__(self, ip_address: _Optional[str] = ..., port: _Optional[int] = ..., capabilities: _Optional[_Iterable[str]] = ..., metadata: _Optional[_Mapping[str, str]] = ...) -> None: ...

class Position(_message.Message):
    __slots__ = ["branch", "registry_id", "revision"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    branch: int
    registry_id: str
    revision: int
    def __init__(self, revision: _Optional[int] = ..., registry_id: _Optional[str] = ..., branch: _Optional[int] = ...) -> None: ...

class ProbeTarget(_message.Message):
    __slots__ = ["has_accepted", "has_exited", "host", "incarnation", "node_id", "port"]
    HAS_ACCEPTED_FIELD_NUMBER: _ClassVar[int]
    HAS_EXITED_FIELD_NUMBER: _ClassVar[int]
    HOST_FIELD_NUMBER: _ClassVar[int]
    INCARNATION_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    PORT_FIELD_NUMBER: _ClassVar[int]
    has_accepted: bool
    has_exited: bool
    host: str
    incarnation: int
    node_id: int
    port: int
    def __init__(self, node_id: _Optional[int] = ..., host: _Optional[str] = ..., port: _Optional[int] = ..., incarnation: _Optional[int] = ..., has_accepted: bool = ..., has_exited: bool = ...) -> None: ...

class RecoverClusterRequest(_message.Message):
    __slots__ = ["attempt", "epoch", "member_of_epoch", "node_id"]
    ATTEMPT_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    MEMBER_OF_EPOCH_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    attempt: int
    epoch: int
    member_of_epoch: int
    node_id: int
    def __init__(self, node_id: _Optional[int] = ..., attempt: _Optional[int] = ..., member_of_epoch: _Optional[int] = ..., epoch: _Optional[int] = ...) -> None: ...

class RecoverClusterResponse(_message.Message):
    __slots__ = ["branch", "epoch", "registry_id", "revision"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    branch: int
    epoch: int
    registry_id: str
    revision: int
    def __init__(self, revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., branch: _Optional[int] = ...) -> None: ...

class RegisterNodeRequest(_message.Message):
    __slots__ = ["capabilities", "client_version", "exclusive", "has_disk", "incarnation", "ip_address", "joining", "leader_ineligible", "member_of_epoch", "metadata", "node_id", "nodes_limit", "port", "process", "run", "unready", "waited_ms"]
    class MetadataEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    CAPABILITIES_FIELD_NUMBER: _ClassVar[int]
    CLIENT_VERSION_FIELD_NUMBER: _ClassVar[int]
    EXCLUSIVE_FIELD_NUMBER: _ClassVar[int]
    HAS_DISK_FIELD_NUMBER: _ClassVar[int]
    INCARNATION_FIELD_NUMBER: _ClassVar[int]
    IP_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    JOINING_FIELD_NUMBER: _ClassVar[int]
    LEADER_INELIGIBLE_FIELD_NUMBER: _ClassVar[int]
    MEMBER_OF_EPOCH_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    NODES_LIMIT_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    PORT_FIELD_NUMBER: _ClassVar[int]
    PROCESS_FIELD_NUMBER: _ClassVar[int]
    RUN_FIELD_NUMBER: _ClassVar[int]
    UNREADY_FIELD_NUMBER: _ClassVar[int]
    WAITED_MS_FIELD_NUMBER: _ClassVar[int]
    capabilities: _containers.RepeatedScalarFieldContainer[str]
    client_version: str
    exclusive: bool
    has_disk: bool
    incarnation: int
    ip_address: str
    joining: bool
    leader_ineligible: bool
    member_of_epoch: int
    metadata: _containers.ScalarMap[str, str]
    node_id: int
    nodes_limit: int
    port: int
    process: NodeProcess
    run: str
    unready: bool
    waited_ms: int
    def __init__(self, node_id: _Optional[int] = ..., ip_address: _Optional[str] = ..., port: _Optional[int] = ..., capabilities: _Optional[_Iterable[str]] = ..., metadata: _Optional[_Mapping[str, str]] = ..., incarnation: _Optional[int] = ..., member_of_epoch: _Optional[int] = ..., nodes_limit: _Optional[int] = ..., joining: bool = ..., leader_ineligible: bool = ..., has_disk: bool = ..., unready: bool = ..., client_version: _Optional[str] = ..., exclusive: bool = ..., waited_ms: _Optional[int] = ..., run: _Optional[str] = ..., process: _Optional[_Union[NodeProcess, _Mapping]] = ...) -> None: ...

class RegisterNodeResponse(_message.Message):
    __slots__ = ["branch", "epoch", "heartbeat_interval_ms", "is_bootstrap", "leader", "message", "node_id", "node_timeout_ms", "nodes", "registry_id", "registry_version", "revision", "status", "term"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_INTERVAL_MS_FIELD_NUMBER: _ClassVar[int]
    IS_BOOTSTRAP_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    NODE_TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_VERSION_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    branch: int
    epoch: int
    heartbeat_interval_ms: int
    is_bootstrap: bool
    leader: NodeInfo
    message: str
    node_id: int
    node_timeout_ms: int
    nodes: _containers.RepeatedCompositeFieldContainer[NodeInfo]
    registry_id: str
    registry_version: int
    revision: int
    status: str
    term: int
    def __init__(self, status: _Optional[str] = ..., node_id: _Optional[int] = ..., is_bootstrap: bool = ..., registry_version: _Optional[int] = ..., nodes: _Optional[_Iterable[_Union[NodeInfo, _Mapping]]] = ..., leader: _Optional[_Union[NodeInfo, _Mapping]] = ..., message: _Optional[str] = ..., revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., heartbeat_interval_ms: _Optional[int] = ..., node_timeout_ms: _Optional[int] = ..., term: _Optional[int] = ..., branch: _Optional[int] = ...) -> None: ...

class RemoveNodeRequest(_message.Message):
    __slots__ = ["explicit_node_id", "failure", "incarnation", "last_update", "node_id", "retire"]
    EXPLICIT_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    FAILURE_FIELD_NUMBER: _ClassVar[int]
    INCARNATION_FIELD_NUMBER: _ClassVar[int]
    LAST_UPDATE_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    RETIRE_FIELD_NUMBER: _ClassVar[int]
    explicit_node_id: int
    failure: str
    incarnation: int
    last_update: NodeUpdate
    node_id: int
    retire: bool
    def __init__(self, node_id: _Optional[int] = ..., incarnation: _Optional[int] = ..., explicit_node_id: _Optional[int] = ..., failure: _Optional[str] = ..., retire: bool = ..., last_update: _Optional[_Union[NodeUpdate, _Mapping]] = ...) -> None: ...

class RemoveNodeResponse(_message.Message):
    __slots__ = ["branch", "epoch", "message", "node_id", "registry_id", "revision", "status"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    branch: int
    epoch: int
    message: str
    node_id: int
    registry_id: str
    revision: int
    status: str
    def __init__(self, status: _Optional[str] = ..., node_id: _Optional[int] = ..., message: _Optional[str] = ..., revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., branch: _Optional[int] = ...) -> None: ...

class ReportExitRequest(_message.Message):
    __slots__ = ["failure", "incarnation", "last_update", "node_id"]
    FAILURE_FIELD_NUMBER: _ClassVar[int]
    INCARNATION_FIELD_NUMBER: _ClassVar[int]
    LAST_UPDATE_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    failure: str
    incarnation: int
    last_update: NodeUpdate
    node_id: int
    def __init__(self, node_id: _Optional[int] = ..., incarnation: _Optional[int] = ..., failure: _Optional[str] = ..., last_update: _Optional[_Union[NodeUpdate, _Mapping]] = ...) -> None: ...

class ReportExitResponse(_message.Message):
    __slots__ = ["branch", "epoch", "registry_id", "revision"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    branch: int
    epoch: int
    registry_id: str
    revision: int
    def __init__(self, revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., branch: _Optional[int] = ...) -> None: ...

class ReportReadyRequest(_message.Message):
    __slots__ = ["bootstrapped", "epoch", "has_disk", "incarnation", "node_id", "unready"]
    BOOTSTRAPPED_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    HAS_DISK_FIELD_NUMBER: _ClassVar[int]
    INCARNATION_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    UNREADY_FIELD_NUMBER: _ClassVar[int]
    bootstrapped: bool
    epoch: int
    has_disk: bool
    incarnation: int
    node_id: int
    unready: bool
    def __init__(self, node_id: _Optional[int] = ..., incarnation: _Optional[int] = ..., epoch: _Optional[int] = ..., bootstrapped: bool = ..., has_disk: bool = ..., unready: bool = ...) -> None: ...

class ReportReadyResponse(_message.Message):
    __slots__ = ["branch", "epoch", "registry_id", "revision"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    branch: int
    epoch: int
    registry_id: str
    revision: int
    def __init__(self, revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., branch: _Optional[int] = ...) -> None: ...

class RequestEpochRequest(_message.Message):
    __slots__ = ["accepted", "connected_ms", "incarnation", "killed", "node_id", "own", "probe_id", "refusing_node_ids"]
    ACCEPTED_FIELD_NUMBER: _ClassVar[int]
    CONNECTED_MS_FIELD_NUMBER: _ClassVar[int]
    INCARNATION_FIELD_NUMBER: _ClassVar[int]
    KILLED_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    OWN_FIELD_NUMBER: _ClassVar[int]
    PROBE_ID_FIELD_NUMBER: _ClassVar[int]
    REFUSING_NODE_IDS_FIELD_NUMBER: _ClassVar[int]
    accepted: _containers.RepeatedCompositeFieldContainer[ProbeTarget]
    connected_ms: int
    incarnation: int
    killed: _containers.RepeatedCompositeFieldContainer[MemberProcess]
    node_id: int
    own: _containers.RepeatedCompositeFieldContainer[ProbeTarget]
    probe_id: int
    refusing_node_ids: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, node_id: _Optional[int] = ..., incarnation: _Optional[int] = ..., connected_ms: _Optional[int] = ..., probe_id: _Optional[int] = ..., accepted: _Optional[_Iterable[_Union[ProbeTarget, _Mapping]]] = ..., refusing_node_ids: _Optional[_Iterable[int]] = ..., killed: _Optional[_Iterable[_Union[MemberProcess, _Mapping]]] = ..., own: _Optional[_Iterable[_Union[ProbeTarget, _Mapping]]] = ...) -> None: ...

class RequestEpochResponse(_message.Message):
    __slots__ = ["branch", "epoch", "probe_id", "registry_id", "remedy", "revision", "time_left_ms", "to_check", "to_probe", "waiting_for"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    PROBE_ID_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REMEDY_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    TIME_LEFT_MS_FIELD_NUMBER: _ClassVar[int]
    TO_CHECK_FIELD_NUMBER: _ClassVar[int]
    TO_PROBE_FIELD_NUMBER: _ClassVar[int]
    WAITING_FOR_FIELD_NUMBER: _ClassVar[int]
    branch: int
    epoch: int
    probe_id: int
    registry_id: str
    remedy: str
    revision: int
    time_left_ms: int
    to_check: _containers.RepeatedCompositeFieldContainer[MemberProcess]
    to_probe: _containers.RepeatedCompositeFieldContainer[ProbeTarget]
    waiting_for: str
    def __init__(self, waiting_for: _Optional[str] = ..., time_left_ms: _Optional[int] = ..., remedy: _Optional[str] = ..., to_probe: _Optional[_Iterable[_Union[ProbeTarget, _Mapping]]] = ..., probe_id: _Optional[int] = ..., to_check: _Optional[_Iterable[_Union[MemberProcess, _Mapping]]] = ..., revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., branch: _Optional[int] = ...) -> None: ...

class ResetBootstrapRequest(_message.Message):
    __slots__ = ["epoch", "force", "reason"]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    epoch: int
    force: bool
    reason: str
    def __init__(self, force: bool = ..., epoch: _Optional[int] = ..., reason: _Optional[str] = ...) -> None: ...

class ResetBootstrapResponse(_message.Message):
    __slots__ = ["branch", "epoch", "registry_id", "revision"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    branch: int
    epoch: int
    registry_id: str
    revision: int
    def __init__(self, revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., branch: _Optional[int] = ...) -> None: ...

class UpdateLeaderRequest(_message.Message):
    __slots__ = ["incarnation", "leader_id", "term", "withdraw"]
    INCARNATION_FIELD_NUMBER: _ClassVar[int]
    LEADER_ID_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    WITHDRAW_FIELD_NUMBER: _ClassVar[int]
    incarnation: int
    leader_id: int
    term: int
    withdraw: bool
    def __init__(self, leader_id: _Optional[int] = ..., incarnation: _Optional[int] = ..., term: _Optional[int] = ..., withdraw: bool = ...) -> None: ...

class UpdateLeaderResponse(_message.Message):
    __slots__ = ["branch", "epoch", "leader_id", "leader_node_id", "message", "registry_id", "revision", "status", "term"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    LEADER_ID_FIELD_NUMBER: _ClassVar[int]
    LEADER_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    branch: int
    epoch: int
    leader_id: int
    leader_node_id: int
    message: str
    registry_id: str
    revision: int
    status: str
    term: int
    def __init__(self, status: _Optional[str] = ..., leader_id: _Optional[int] = ..., message: _Optional[str] = ..., revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., term: _Optional[int] = ..., branch: _Optional[int] = ..., leader_node_id: _Optional[int] = ...) -> None: ...

class WatchChange(_message.Message):
    __slots__ = ["bootstrap", "leader", "node", "removed_node_id", "revision"]
    BOOTSTRAP_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    NODE_FIELD_NUMBER: _ClassVar[int]
    REMOVED_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    bootstrap: BootstrapState
    leader: LeaderState
    node: NodeInfo
    removed_node_id: int
    revision: int
    def __init__(self, revision: _Optional[int] = ..., node: _Optional[_Union[NodeInfo, _Mapping]] = ..., removed_node_id: _Optional[int] = ..., leader: _Optional[_Union[LeaderState, _Mapping]] = ..., bootstrap: _Optional[_Union[BootstrapState, _Mapping]] = ...) -> None: ...

class WatchChanges(_message.Message):
    __slots__ = ["changes"]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    changes: _containers.RepeatedCompositeFieldContainer[WatchChange]
    def __init__(self, changes: _Optional[_Iterable[_Union[WatchChange, _Mapping]]] = ...) -> None: ...

class WatchNodesRequest(_message.Message):
    __slots__ = ["after_revision", "branch", "not_before", "registry_id"]
    AFTER_REVISION_FIELD_NUMBER: _ClassVar[int]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    NOT_BEFORE_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    after_revision: int
    branch: int
    not_before: Position
    registry_id: str
    def __init__(self, after_revision: _Optional[int] = ..., registry_id: _Optional[str] = ..., branch: _Optional[int] = ..., not_before: _Optional[_Union[Position, _Mapping]] = ...) -> None: ...

class WatchNodesResponse(_message.Message):
    __slots__ = ["branch", "changes", "epoch", "progress", "registry_id", "resync", "revision", "snapshot", "state_age_ms"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    REGISTRY_ID_FIELD_NUMBER: _ClassVar[int]
    RESYNC_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    STATE_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    branch: int
    changes: WatchChanges
    epoch: int
    progress: WatchProgress
    registry_id: str
    resync: WatchResync
    revision: int
    snapshot: WatchSnapshot
    state_age_ms: int
    def __init__(self, snapshot: _Optional[_Union[WatchSnapshot, _Mapping]] = ..., changes: _Optional[_Union[WatchChanges, _Mapping]] = ..., progress: _Optional[_Union[WatchProgress, _Mapping]] = ..., resync: _Optional[_Union[WatchResync, _Mapping]] = ..., revision: _Optional[int] = ..., epoch: _Optional[int] = ..., registry_id: _Optional[str] = ..., branch: _Optional[int] = ..., state_age_ms: _Optional[int] = ...) -> None: ...

class WatchProgress(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class WatchResync(_message.Message):
    __slots__ = ["reason"]
    REASON_FIELD_NUMBER: _ClassVar[int]
    reason: str
    def __init__(self, reason: _Optional[str] = ...) -> None: ...

class WatchSnapshot(_message.Message):
    __slots__ = ["bootstrap", "complete", "leader", "nodes"]
    BOOTSTRAP_FIELD_NUMBER: _ClassVar[int]
    COMPLETE_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    bootstrap: BootstrapState
    complete: bool
    leader: LeaderState
    nodes: _containers.RepeatedCompositeFieldContainer[NodeInfo]
    def __init__(self, nodes: _Optional[_Iterable[_Union[NodeInfo, _Mapping]]] = ..., leader: _Optional[_Union[LeaderState, _Mapping]] = ..., bootstrap: _Optional[_Union[BootstrapState, _Mapping]] = ..., complete: bool = ...) -> None: ...

class Permission(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class Traffic(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class SessionEnd(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
