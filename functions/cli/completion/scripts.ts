/** Each script asks `lockkeeper __complete` for candidates, so a saved script stays current after an upgrade. */

const bash = `_lockkeeper() {
  local words=() word previous='' kind=''
  # Bash also splits words at these characters. Join the pieces again.
  local separators='^[=:@]+$'
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD}"; do
    if [[ \${#words[@]} -gt 0 && -n $word && ($word =~ $separators || $previous =~ $separators) ]]; then
      words[\${#words[@]} - 1]+=$word
    else
      words+=("$word")
    fi
    previous=$word
  done
  COMPREPLY=()
  {
    read -r kind
    while read -r word _; do COMPREPLY+=("$word"); done
  } < <("\${1/#\\~/$HOME}" __complete "\${words[@]}" 2>/dev/null)
  # Bash 3 has no compopt, and lists files whenever there are no candidates.
  case $kind in
    words) compopt +o default 2>/dev/null ;;
    folders) compopt +o default -o dirnames 2>/dev/null ;;
  esac
  return 0
}
complete -o default -F _lockkeeper lockkeeper
`;

const zsh = `#compdef lockkeeper
_lockkeeper() {
  local -a lines candidates
  lines=("\${(@f)$(\${(Q)~words[1]} __complete "\${(@Q)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)}")
  compset -P 1 '--*='
  case $lines[1] in
    files) _files ;;
    folders) _files -/ ;;
    *)
      candidates=(\${\${lines[2,-1]%$'\\t'}/$'\\t'/:})
      _describe lockkeeper candidates
      ;;
  esac
}
# Loaded from fpath, this file is the body of the function.
if [[ $funcstack[1] == _lockkeeper ]]; then _lockkeeper "$@"; else compdef _lockkeeper lockkeeper; fi
`;

const fish = `function __lockkeeper_complete
    set -l words (commandline -opc)
    set -l typed (commandline -ct)
    set -l program (string replace -r '^~' $HOME -- $words[1])
    set -e words[1]
    type -q $program; or return
    set -l lines ($program __complete $words "$typed" 2>/dev/null)
    set -l flag (string match -r -- '^--[^=]+=' "$typed")
    set -l value (string replace -r -- '^--[^=]+=' '' "$typed")
    set -l candidates $lines[2..]
    switch "$lines[1]"
        case files
            # Fish completes the arguments of an unknown command as paths.
            set candidates (complete -C "__lockkeeper_path $value")
        case folders
            set candidates (__fish_complete_directories "$value")
    end
    string join -- \\n "$flag"$candidates
end
complete -c lockkeeper -f -a '(__lockkeeper_complete)'
`;

export const completionScripts = { bash, zsh, fish };
