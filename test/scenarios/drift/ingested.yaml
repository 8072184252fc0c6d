name: Another tool's output becomes drift records, and invalid input is refused without being quoted
rules: [I4]
host: machine
plan: []
steps:
  - command: drift ingest terraform-drift/plan-drift.json --member network --text
    expect:
      exit: 0
      writes: 0
      requests: 0
      says:
        - "Member network: 2 in sync, 3 drifted, 3 missing"
        - '~ restapi_object.member["web"]'
        - "- restapi_object.pool[1]"
        - "!CANARY"
        - "!edited-by-hand"
  - command: drift ingest opentofu-drift/plan-refresh-only.json --member network --show restapi_object#api_data.name --fail-on-drift
    expect:
      exit: 1
      code: DRIFT_FOUND
      writes: 0
      requests: 0
      says: ['"engine": "tofu"', "edited-by-hand", "!CANARY", "!first"]
  - command: drift ingest pulumi/refresh-drift.ndjson --member web --stream
    expect: { exit: 0, writes: 0, requests: 0, says: ['"engine":"pulumi"', '"status":"missing"', "!edited-by-hand"] }
  # The document cannot distinguish three possible states, so nothing is reported as in sync.
  - command: drift ingest pulumi/refresh-drift.json --member web --text
    expect: { exit: 0, writes: 0, requests: 0, says: ["2 in sync, 1 missing, 3 not observed"] }
  - command: drift ingest pulumi/preview-over-drift.json --member web
    expect: { exit: 1, code: DRIFT_INPUT_INVALID, writes: 0, requests: 0, says: ["/steps/0/op", '"records": []'] }
  - command: drift ingest terraform/state-pull.json --member network --stream
    expect: { exit: 1, code: DRIFT_INPUT_INVALID, writes: 0, requests: 0, says: ["!drift-start", "!CANARY"] }
  - command: drift ingest terraform/state.json
    expect: { exit: 1, code: DRIFT_NOT_READ, writes: 0, requests: 0, says: ["member-required"] }
