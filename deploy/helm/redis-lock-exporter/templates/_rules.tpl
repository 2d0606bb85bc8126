{{/* The text of each rule file by its name, as JSON. The rules are those that `redis-lock-exporter rules` prints. */}}
{{- define "rle.ruleFiles" -}}
{{- $alerts := .Values.alerts | default dict -}}
{{- $files := dict -}}
{{- range $path, $_ := .Files.Glob "rules/recording-*.yml" -}}
{{- $_ := set $files (base $path) (include "rle.withJobAndLinks" (dict "text" ($.Files.Get $path) "Values" $.Values)) -}}
{{- end -}}
{{- $form := list -}}
{{- if $alerts.starterOnly }}{{ $form = append $form "starter" }}{{ end -}}
{{- if eq (toString $alerts.keepFiringFor) "false" }}{{ $form = append $form "no-keep-firing-for" }}{{ end -}}
{{- $text := .Files.Get (printf "rules/%s/alert-rules.yml" (join "-" $form) | clean) -}}
{{- $text = include "rle.withJobAndLinks" (dict "text" $text "Values" .Values) -}}
{{- with include "rle.interval" $alerts }}{{ $text = regexReplaceAll "(?m)^(  interval:) .*$" $text (print "${1} " .) }}{{ end -}}
{{- /* An alert that explains another may have got these labels from the values, and must match series without them. */ -}}
{{- range $name, $given := pick ($alerts.labels | default dict) "cluster" "namespace" -}}
{{- $removal := printf "%q, \"\", %q, %s" $name $name (include "rle.text" $given | trim | regexQuoteMeta | toRawJson) -}}
{{- $both := printf "(${0} or label_replace(${0}, %s))" (replace "$" "$$" $removal) -}}
{{- $text = regexReplaceAll `last_over_time\(ALERTS\{[^}]*\}\[\w+\]\)|ALERTS\{[^}]*\}` $text $both -}}
{{- end -}}
{{- $labels := "\n    labels:" -}}
{{- $text = replace $labels (print $labels (include "rle.fixedLabels" $alerts)) $text -}}
{{- set $files "alert-rules.yml" $text | toJson -}}
{{- end }}

{{/* A rule file with the job and the links of these values. Each link is one line, which is removed if it has no address. */}}
{{- define "rle.withJobAndLinks" -}}
{{- $text := .text | replace "job=\"redis-lock\"" (printf "job=%q" .Values.job) -}}
{{- $examples := dict "runbooks" "https://runbooks.example.com/redis-lock" "exporter" "https://exporter.example.com" "grafana" "https://grafana.example.com" -}}
{{- $annotations := dict "runbooks" "runbook_url" "exporter" "findings_url" "grafana" "dashboard_url" -}}
{{- $links := merge (dict) (.Values.links | default dict) (dict "exporter" (include "rle.ingressAddress" .)) -}}
{{- range $name, $example := $examples -}}
{{- with get $links $name -}}
{{- $text = replace $example (trimSuffix "/" .) $text -}}
{{- else -}}
{{- $text = regexReplaceAll (printf "(?m)^ +%s: .*\n" (get $annotations $name)) $text "" -}}
{{- end -}}
{{- end -}}
{{- $text -}}
{{- end }}

{{/* alerts.interval in the form that Prometheus reads. Empty if it is not set. */}}
{{- define "rle.interval" -}}
{{- with ternary "" (include "rle.text" .interval | trim) (kindIs "invalid" .interval) -}}
{{- $part := "([0-9]+(?:\\.[0-9]+)?) ?(ms|(?i:s(?:ec(?:ond)?s?)?|min(?:ute)?s?)|m) ?" -}}
{{- $sum := 0.0 -}}
{{- range regexFindAll $part . -1 -}}
{{- $unit := regexReplaceAll $part . "${2}" | lower -}}
{{- $unitMs := ternary 1 (ternary 1000 60000 (hasPrefix "s" $unit)) (eq $unit "ms") -}}
{{- $sum = addf $sum (mulf (regexReplaceAll $part . "${1}") $unitMs) -}}
{{- end -}}
{{- $ms := round $sum 0 | int -}}
{{- if or (not (regexMatch (printf "^(%s)+$" $part) .)) (lt $ms 1000) (gt $ms 120000) -}}
{{- fail (printf "alerts.interval %q must be a time from 1s to 2m, with its unit, such as 60s" .) -}}
{{- end -}}
{{- if not (mod $ms 60000) }}{{ div $ms 60000 }}m{{ else if not (mod $ms 1000) }}{{ div $ms 1000 }}s{{ else }}{{ $ms }}ms{{ end -}}
{{- end -}}
{{- end }}

{{/* alerts.labels as lines below the `labels:` of an alert. */}}
{{- define "rle.fixedLabels" -}}
{{- $own := list "alertname" "alertstate" "severity" "page" "subject" "signal" "sign" "after_incident" "time_slot" "job" "instance" "store" "resource" "lock" "reason" "cause" "label" -}}
{{- range $name, $given := .labels -}}
{{- $value := include "rle.text" $given | trim -}}
{{- if or (hasPrefix "__" $name) (not (regexMatch "^[A-Za-z_]\\w*$" $name)) -}}
{{- fail (printf "alerts.labels has %q, but the name of a label has only letters, digits and _, and begins with neither a digit nor __" $name) -}}
{{- else if has $name $own -}}
{{- fail (printf "alerts.labels sets %s, which the alerts have themselves" $name) -}}
{{- else if not (regexMatch "^[^\\p{C}{}]{1,256}$" $value) -}}
{{- fail (printf "alerts.labels.%s must have a value of 1 to 256 characters, without braces" $name) -}}
{{- end -}}
{{- /* An alert gets these from its series. A fixed value only fills in for a missing one. */ -}}
{{- if has $name (list "team" "cluster" "namespace") -}}
{{- $value = printf "{{ or $labels.%s %s }}" $name (toRawJson $value) -}}
{{- end -}}
{{- printf "%q: %s" $name (toRawJson $value) | nindent 6 -}}
{{- end -}}
{{- end }}
