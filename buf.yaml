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
  ignore_only:
    # Whoever imports these files still gets the messages that they held when they were released.
    IMPORT_NO_PUBLIC:
      - proto/parley/v1/chat_messages.proto
      - proto/parley/v1/command.proto
      - proto/parley/v1/session.proto
breaking:
  use:
    # A message may move to another file. tests/contract holds each released file to its names.
    - PACKAGE
