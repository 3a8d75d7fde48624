version: v2
plugins:
  - local: protoc-gen-ts_proto
    out: packages/protocol/src/generated
    opt:
      - exportCommonSymbols=false
      - emitImportedFiles=false
      - esModuleInterop=true
      - forceLong=number
      - enumsAsLiterals=true
      - oneof=unions-value
      - importSuffix=.ts
      - outputServices=grpc-js
      - useExactTypes=false
      - outputJsonMethods=false
      - outputPartialMethods=false
      - useReadonlyTypes=false
      - snakeToCamel=keys
