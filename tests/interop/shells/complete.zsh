# Prints what an interactive zsh shows after Tab: complete.zsh SCRIPT LINE EXPECTED [LINE EXPECTED]...
zmodload zsh/zpty
zpty shell zsh -f -i
zpty -w shell "autoload -Uz compinit; compinit -D -u; source $1; print RE''ADY"
zpty -r -m shell output '*READY*'
shift
for line expected in "$@"; do
  zpty -w -n shell "$line"$'\t'
  zpty -r -m shell output "*$expected*"
  print -r -- "$output"
  # Removes the line.
  zpty -w -n shell $'\C-u'
done
