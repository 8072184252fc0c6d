#!/usr/bin/env bash
# Usage, in a checkout of the tag: GH_REPO=<owner>/<name> infra/release/require-night.sh TAG
# Fails unless a run of the workflow night.yml has passed on exactly this commit.
set -euo pipefail
tag=${1:?Pass the tag, such as v1.2.3.}
: "${GH_REPO:?Set it to <owner>/<name>.}"
commit=$(git rev-parse HEAD)

passed=$(gh api "repos/$GH_REPO/actions/workflows/night.yml/runs?head_sha=$commit&status=success" \
  --jq "[.workflow_runs[] | select(.head_sha == \"$commit\" and .conclusion == \"success\")][0].html_url // empty")
if [ -z "$passed" ]; then
  echo "The night has not passed on $commit, so $tag was not released." >&2
  echo "Start it with \`gh workflow run night.yml --ref $tag\`. When it has passed, re-run this job." >&2
  exit 1
fi
echo "The night passed on $commit: $passed"
