version: v2
modules:
  - path: proto
lint:
  use:
    - STANDARD
  except:
    # The services are named parley.v1.Chat, .Cluster and .Raft, and streams carry named frames.
    - SERVICE_SUFFIX
    - RPC_REQUEST_STANDARD_NAME
    - RPC_RESPONSE_STANDARD_NAME
    - RPC_REQUEST_RESPONSE_UNIQUE
  ignore:
    # We don't control these names.
    - proto/grpc
breaking:
  use:
    - FILE
