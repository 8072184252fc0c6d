#!/usr/bin/env bash
# Usage, in a checkout of the tag: GH_REPO=<owner>/<name> infra/release/publish.sh TAG
# Publishes dist.release: pushes the prebuilt Action to `origin` as the tag action-TAG, then creates the GitHub release.
# It never moves a tag or changes a published release, so it can run again after any failure.
# It needs only git and gh, so that no npm package runs in the job that can write to the repository.
set -euo pipefail
shopt -s inherit_errexit
tag=${1:?Pass the tag, such as v1.2.3.}
: "${GH_REPO:?Set it to <owner>/<name>.}"
version=${tag#v}
files=$PWD/dist.release
action=$files/lockkeeper-action-$version.tar.gz
assets=("$files/lockkeeper-$version".{tgz,cdx.json} "$action" "$files/SHA256SUMS")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

fail() {
  echo "$1" >&2
  exit 1
}

# Prints the commit of a tag at origin, or nothing. An annotated tag's commit comes last.
commit_of() {
  git ls-remote origin "refs/tags/$1" "refs/tags/$1^{}" | tail -n 1 | cut -f 1
}

# The same source and files give the same commit, which lets a second run recognize its own tag.
# It has no parent and no .github/workflows, because GitHub does not let a job's token push workflow files.
commit_action() (
  mkdir "$scratch/tree"
  tar -xzf "$action" -C "$scratch/tree"
  export GIT_INDEX_FILE=$scratch/index
  git --work-tree="$scratch/tree" add --all --force
  date=$(git log -1 --format=%cI)
  export GIT_{AUTHOR,COMMITTER}_NAME=Lockkeeper GIT_{AUTHOR,COMMITTER}_EMAIL=release@lockkeeper.invalid
  export GIT_{AUTHOR,COMMITTER}_DATE="$date"
  git commit-tree --no-gpg-sign -m "Build the Action from $tag" -m "Source: $source" "$(git write-tree)"
)

notes() {
  local server=${GITHUB_SERVER_URL:-https://github.com}
  cat <<EOF
Install the command line, and give a repository's workflow the prebuilt Action (\`action-$tag\`):

\`\`\`sh
npm install -g --allow-remote=root $server/$GH_REPO/releases/download/$tag/lockkeeper-$version.tgz
lockkeeper init --ci github --ci-source $GH_REPO@$commit
\`\`\`

npm cannot sign in to a private repository. For one, follow the [install guide]($server/$GH_REPO/blob/$tag/docs/guides/install.md).
Check downloaded files with \`sha256sum --check --ignore-missing SHA256SUMS\`. The SBOM is \`lockkeeper-$version.cdx.json\`.
Before you upgrade, read the [upgrade guide]($server/$GH_REPO/blob/$tag/docs/guides/upgrade.md).
EOF
}

for asset in "${assets[@]}"; do
  [ -f "$asset" ] || fail "$asset is missing. Run \`npm run release -- $tag\` first."
done
(cd "$files" && sha256sum --check --quiet SHA256SUMS)
source=$(git rev-parse HEAD)
tagged=$(commit_of "$tag")
[ "$tagged" = "$source" ] || fail "This checkout is $source, but $tag at origin is ${tagged:-missing}. Push the tag, and build that commit."

# Not `gh release view`, which exits with 1 both for a missing release and for a failed request.
is_draft=$(gh release list --limit 1000 --json tagName,isDraft --jq ".[] | select(.tagName == \"$tag\") | .isDraft")
if [ "$is_draft" = false ]; then
  # Also the case if someone created the tag by publishing a release in the browser.
  published=$(gh release view "$tag" --json assets --jq '.assets[].name')
  grep -qx SHA256SUMS <<<"$published" || fail "The release $tag was published without its files. Delete it, keep its tag, and run this again."
  echo "$tag is already published. Nothing was changed."
  exit
fi

commit=$(commit_action)
pushed=$(commit_of "action-$tag")
if [ -z "$pushed" ]; then
  git push --quiet origin "$commit:refs/tags/action-$tag"
elif [ "$pushed" != "$commit" ]; then
  fail "action-$tag is $pushed, but this build gives $commit. Workflows may already use that tag, so release a new version."
fi

# gh uploads the files to a draft and publishes it last. An interrupted run leaves that draft behind.
settings=(--title "Lockkeeper $version" --notes "$(notes)" --verify-tag)
if [[ $version == *-* ]]; then settings+=(--prerelease); fi
if [ -z "$is_draft" ]; then
  gh release create "$tag" "${assets[@]}" "${settings[@]}"
else
  gh release upload "$tag" "${assets[@]}" --clobber
  gh release edit "$tag" "${settings[@]}" --draft=false
fi
echo "Published $tag. The prebuilt Action is $GH_REPO@$commit (action-$tag)."
