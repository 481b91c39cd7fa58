# Die Wörter von Sealpost, für das Fenster, das Symbol in der Leiste und die Mitteilungen.
#
# Wörter für Menschen: Gerät, Gruppe, Relay, Kopplungscode, „auf dem Relay“, wartet,
# entfernt, Zustellproblem, „dieser Computer“. Ein Fehler hat drei Teile: was geschehen
# ist (der Wert), .why (warum) und .action (was jetzt). Die Schlüssel sind in allen
# Sprachen dieselben; ein Test vergleicht sie.

## Dateien

file-code = sealpost-code.png
file-backup = Sealpost-Sicherung
file-picture = Bild
file-text = Text

## Benachrichtigungen

notification-something = Es gibt etwas Neues
notification-attention = Etwas braucht dich
notification-who =
    { $count ->
        [one] Eine Nachricht von { $author }
       *[other] { $others ->
            [0] { $count } Nachrichten von { $author }
            [one] { $count } Nachrichten, die letzte von { $author }
           *[other] { $count } Nachrichten, die letzte von { $author }
        }
    }
notification-text =
    { $more ->
        [0] { $author }: { $text }
        [one] { $author }: { $text } (und { $more } davor)
       *[other] { $author }: { $text } (und { $more } davor)
    }
notification-unknown = { $author } hat etwas geschickt, das diese Version nicht zeigen kann
notification-issues =
    { $count ->
        [one] Eine Nachricht kam nicht an, wie sie sollte
       *[other] { $count } Zustellprobleme
    }
    .about = Öffne die Liste, um zu sehen, was geschah und was zu tun ist.

## Words used everywhere

back = Zurück
close = Schließen
copied = Kopiert
copy = Kopieren
quit = Beenden
try-again = Noch einmal versuchen
error-code = Fehlercode: { $code }
this-device = Dieses Gerät
cancel = Abbrechen
save = Speichern
show-more = Mehr zeigen
as-system = Wie im System
confirm-does = Was dabei geschieht
confirm-does-not = Zu bedenken
confirm-drop-unsent = Trotzdem fortfahren und Wartendes nie senden
match-yes = Stimmen überein
match-no = Stimmen nicht überein
just-now = gerade eben
menu-label = Aktionen
menu-delete = Löschen …
menu-leave = Verlassen …
menu-mark-read = Als gelesen markieren
menu-mute = Stummschalten
menu-unmute = Stummschaltung aufheben
menu-members = Mitglieder
menu-rename = Umbenennen …
menu-react = Reagieren …
menu-edit = Bearbeiten
menu-delete-here = Für mich löschen …
menu-copy-caption = Beschriftung kopieren
menu-forward = Weiterleiten …
menu-select = Auswählen
menu-delete-everywhere = Für alle löschen …
menu-timer = Verschwindende Nachrichten …
menu-clear = Verlauf leeren …

## Starting, and when nothing can be opened

starting = Deine Gruppen werden geöffnet …
starting-upgrade = Die Daten einer Gruppe werden auf diese Version umgestellt …
failed-title = Sealpost kann deine Gruppen nicht öffnen
failed-ways = Du kannst daneben eine Sicherung einspielen und exportieren, was sich noch lesen lässt.
retire-group = Ohne die beschädigte Gruppe weitermachen
retire-group-do = Ohne sie weitermachen
retire-group-title = Ohne die beschädigte Gruppe weitermachen?
retire-group-export-first = Willst du behalten, was sich davon noch lesen lässt, exportiere zuerst deine Nachrichten. Spätere Exporte lassen sie aus.
retire-group-does = Sealpost versucht nicht mehr, sie und andere beschädigte Gruppen zu öffnen. Du kannst sie aus einer Sicherung zurückholen oder dich neu mit ihr koppeln.
retire-group-not-deleted = Gelöscht wird nichts: Ihre Datei bleibt unter anderem Namen im Ordner des Profils.
retire-group-not-told = Die anderen Mitglieder erfahren nichts davon. Eines von ihnen kann den alten Eintrag dieses Geräts entfernen.
failed-untouched = Nichts wurde geändert oder gelöscht. Deine Daten sind, wie sie waren.

## First start, and adding a group

first-title = Private Nachrichten mit eigener Post
first-lead = Zwischen deinen Geräten und kleinen Gruppen, über ein Relay, das du selbst betreiben kannst.
name-label = Name dieses Geräts
name-hint = Die anderen Geräte einer Gruppe sehen diesen Namen.
device-rename = Dieses Gerät umbenennen
device-renamed = Dieses Gerät heißt jetzt { $name }.
name-empty = Gib einen Namen ein.
name-invisible = Der Name braucht mindestens ein sichtbares Zeichen.
name-too-long = { $over ->
    [one] Der Name ist 1 Zeichen zu lang.
   *[other] Der Name ist { $over } Zeichen zu lang.
}
start-title = Gruppe hinzufügen
way-start = Gruppe beginnen
way-start-about = Danach fügst du dein Handy oder einen weiteren Computer hinzu.
way-join = Gruppe beitreten
way-join-about = Tippe den Code ein, den ein anderer Computer zeigt, oder füge seinen Link ein.
start-group = Gruppe beginnen
start-group-busy = Die Gruppe wird angelegt …
join-with-code = Mit einem Code beitreten
relay-choice = Relay
relay-choice-here = Auf diesem Computer betreiben
relay-choice-address = Ich habe eine Relay-Adresse
relay-address-label = Relay-Adresse
relay-address-hint = Sie beginnt mit trueseal:// und kommt von der Person, die das Relay betreibt.

## Pairing: show a code

pair-device = Gerät hinzufügen
add-phone = Handy
add-computer = Computer
add-later = Später
add-by-link = Stattdessen Link oder QR-Code verwenden
add-by-code = Stattdessen den kurzen Code verwenden
qr-label = QR-Code
pair-needs-relay = Kein Gerät kann beitreten, solange das Relay nicht erreichbar ist.
code-valid-until = Gültig bis { $time }
code-minutes-left = { $minutes ->
    [one] noch eine Minute
   *[other] noch { $minutes } Minuten
}
code-seconds-left = { $seconds ->
    [one] noch eine Sekunde
   *[other] noch { $seconds } Sekunden
}
code-link = Schick dem anderen Computer diesen Link
code-copy = Link kopieren
code-anyone = Wer ihn hat, kann um Aufnahme bitten; du bestätigst. Er gilt nur, solange diese Seite offen ist.
code-outside = Der Computer ist in einem anderen Netz
code-preparing = Der Code wird gemacht …
code-new = Neuen Code holen
code-closed-accepted = Das Gerät ist dabei. Dieser Code ist geschlossen.
code-closed-cancelled = Dieser Code gilt nicht mehr.
code-closed-expired = Die zehn Minuten dieses Codes sind um.
code-closed-why = Ein geschlossener Code lässt niemanden herein. Für ein weiteres Gerät hole einen neuen.
code-closed-left = Der Kopplungscode wurde geschlossen, weil du seine Seite verlassen hast.
requests-title = Geräte, die um Aufnahme bitten
request-compare = Zeigt { $name } dieselben vier Wörter?
request-looks-like = Vorsicht: Dieser Name sieht aus wie der von { $member } aus der Gruppe. Nur die vier Wörter zeigen, welches Gerät es ist.
request-stale-accepted = { $name } kam mit einem Code, der schon ein anderes Gerät aufgenommen hat, und wartet vergebens: Zeig ihm einen neuen Code.
request-stale-closed = { $name } kam mit einem Code, der geschlossen ist, und wartet vergebens: Zeig ihm einen neuen Code.
admission-dropped-full = { $name } ist doch nicht in der Gruppe: Gleichzeitig wurden andere aufgenommen, und die Gruppe ist voll.
admission-dropped-removed = { $name } ist doch nicht in der Gruppe: Es wurde inzwischen entfernt.
cohesion-unlisted = Die anderen führen dieses Gerät gerade nicht in ihrer Liste. Was es sendet, wartet, bis sie es tun.
cohesion-admission-void = Das Gerät, das dieses aufgenommen hat, wurde gleichzeitig entfernt. Darum zählen die anderen dieses nicht dazu. Verlass die Gruppe und tritt neu bei, mit einem Code von einem Gerät, das in ihr ist.
cohesion-cut-off = Das Gerät, das dieses aufgenommen hat, ist fort, und von den übrigen war noch nichts zu hören. Vielleicht sind sie offline. Bleibt es so, ist die Gruppe zerfallen: Verlass sie und tritt neu bei, mit einem Code von einem der anderen.
request-spoken = { $name } bittet um Aufnahme. Die Wörter: { $words }
passing-label = Frühere Nachrichten weitergeben
passing-none = Keine
passing-month = Letzte 30 Tage
passing-all = Alle
passing-to = { $count ->
    [one] Eine frühere Nachricht wird an { $name } weitergegeben …
   *[other] { $count } frühere Nachrichten werden an { $name } weitergegeben …
}
passing-from = { $count ->
    [one] Eine frühere Nachricht kommt von { $name } …
   *[other] { $count } frühere Nachrichten kommen von { $name } …
}
passing-adding = Die früheren Nachrichten von { $name } werden eingefügt …
passing-refused = { $name } ist in der Gruppe, bekommt aber keine früheren Nachrichten. Sie werden als Datei übertragen, und das ist gescheitert:
words-label = Vier Wörter
code-save = Bild speichern
code-saved = Das Bild wurde gespeichert.

## Pairing: a code to read out

spoken-reaching = Das Relay wird nach einem Code gefragt …
spoken-join = Öffne Sealpost auf dem anderen Computer, wähle „Mit einem Code beitreten“ und tippe:
spoken-computer = Wähle dort { $computer } oder gib die Adresse { $relay } ein.
spoken-label = Code zum Vorlesen
spoken-relay = Gib dort die Adresse { $relay } ein, auch wenn Computer in der Nähe aufgelistet sind.
spoken-relay-label = Web-Adresse des Relays
spoken-relay-hint = Etwa relay.example.org, 192.0.2.7:7703 oder https://relay.example.org. Wer das Relay betreibt, kennt sie. Bleibt das Feld leer, wird die übliche Adresse des Relays versucht.
spoken-relay-again = Diese Adresse versuchen
spoken-relay-usual = Die übliche Adresse versuchen
spoken-one-guess = Er gilt für ein Gerät und einen Versuch.
spoken-aloud = Der Code ist { $code }
spoken-met = Ein anderes Gerät hat einen Code eingegeben. Es wird geprüft, ob es derselbe ist …
spoken-passing = Die Codes sind gleich. Die Einladung ist unterwegs …
spoken-silent = Seit einer Weile kommt nichts vom anderen Gerät. Wenn sein Programm geschlossen wurde, hole einen anderen Code.
spoken-done = Das andere Gerät hat die Einladung. Es wird um Aufnahme bitten: Vergleiche dann die vier Wörter.
spoken-take-back = Code zurücknehmen
lost-given = Der vorgelesene Code ist fort
    .about = Sealpost wurde geschlossen oder gesperrt, während er galt. Mit ihm kommt niemand herein. Hole einen neuen.
lost-taken = Der Beitritt mit dem Code wurde unterbrochen
    .about = Sealpost wurde geschlossen oder gesperrt, bevor die Einladung da war. Der Code ist verbraucht: Lass dir einen neuen geben.
lost-text = Eine Übertragung mit Code wurde nicht fertig
    .about = Sealpost wurde geschlossen oder gesperrt, bevor die Dateien oder der Text ankamen. Beginne mit einem neuen Code.

## Pairing: enter a code

enter-label = Code oder Link
enter-how = Wähle auf einem Computer der Gruppe „Gerät hinzufügen“ und dann „Computer“.
enter-example = 7-velvet-cottage-abbey
enter-computer = Welcher Computer steht unter dem Code?
enter-computer-label = Adresse des anderen Computers
enter-computer-looking = Suche nach Computern in der Nähe … Die Adresse steht auch unter dem Code.
enter-open-image = Bild des Codes öffnen
enter-drop = oder eines hier einfügen oder ablegen
enter-reading-image = Das Bild wird gelesen …
enter-connect = Verbinden
enter-connecting = Es wird verbunden …
preview-relay = Dieser Code führt zum Relay
preview-relay-key = Sein Schlüssel:
preview-token = Dieser Code nennt kein Relay
preview-nothing-yet = Noch wurde nichts angesprochen. Wenn du verbindest, bittet dieses Gerät als { $name } um Aufnahme.
enter-words = Wörter, die es sein können:
enter-words-how = Die Pfeiltaste nach unten führt zu ihnen.
enter-words-spoken = { $words }. Die Pfeiltaste nach unten führt zu ihnen.
enter-understood = Verstanden als { $code }
enter-more = Ein Code zum Vorlesen hat eine Zahl und drei Wörter. { $count ->
    [one] Ein Wort ist da.
   *[other] { $count } Wörter sind da.
}
enter-relay = Über welches Relay?
enter-relay-group = benutzt von { $name }
enter-relay-found = in der Nähe
enter-relay-other = Adresse eingeben
enter-relay-label = Name oder Adresse des Relays
enter-relay-hint = Das andere Gerät zeigt sie unter dem Code, etwa 192.0.2.7 oder relay.example.org.
enter-reaching = Das Relay wird gesucht …
enter-waiting = Warten auf das andere Gerät …
enter-waiting-long = Noch hat niemand geantwortet. Stimmen die Zahl am Anfang und das gewählte Relay, und zeigt das andere Gerät den Code noch?
enter-met = Das andere Gerät ist da. Es wird geprüft, ob die Codes gleich sind …
enter-passing = Die Codes sind gleich. Die Einladung ist unterwegs …
enter-silent = Seit einer Weile kommt nichts vom anderen Gerät. Wenn sein Programm geschlossen wurde, lass dir einen neuen Code geben.
enter-arrived = Die Einladung ist da.
enter-give-up = Nicht mehr warten

## Pairing: the joining side

join-title = Zeigt der andere Computer dieselben vier Wörter?
join-about = Das andere Gerät zeigt vier Wörter neben dem Namen dieses Geräts. Vergleiche alle vier in ihrer Reihenfolge.
join-preparing = Die vier Wörter werden berechnet …
words-different-about = Weichen sie ab, hat sich vielleicht jemand dazwischengeschaltet. Dieses Gerät tritt dann nicht bei.
join-wait-title = Gleich geschafft
join-wait-about = Du hast gesagt, dass diese Wörter gleich sind:
join-wait-accept = Wähle jetzt auf dem anderen Computer „Stimmen überein“.
join-no-words = Dort sind keine Wörter zu sehen? Dann ist Sealpost dort geschlossen oder die Einladung abgelaufen. Bitte um einen neuen Code.
join-refused-closed = Diese Einladung ist abgelaufen
    .about = Eine Einladung gilt zehn Minuten und nur, solange „Gerät hinzufügen“ auf dem anderen Computer offen ist. Bitte um einen neuen Code.
join-refused-used = Diese Einladung wurde schon benutzt
    .about = Jede Einladung gilt für ein Gerät. Bitte um einen neuen Code.
join-refused-declined = Der andere Computer hat abgelehnt
    .about = Dort wurde „Stimmen nicht überein“ gewählt. Bitte um einen neuen Code, um es noch einmal zu versuchen.
join-refused-relay = Das Relay hat die Anfrage abgelehnt
    .about = Versuche es mit einem neuen Code. Hilft das nicht, frage, wer das Relay betreibt.
join-new-code = Neuen Code eingeben
join-again = Wieder beitreten
join-again-title = „{ $group }“ wieder beitreten
join-again-about = Verwende eine Einladung zu derselben Gruppe: Deine bisherigen Nachrichten bleiben darin.
join-wait-finish = Die Gruppe wird auf diesem Gerät eingerichtet.
join-wait-sending = Deine Anfrage ist auf dem Weg zum Relay.
join-wait-relay = Das Relay fehlt noch. Die Anfrage geht von selbst hinaus, sobald es antwortet.
join-cancel = Beitritt abbrechen
paired = Gekoppelt. Sag Hallo!

## Handing a text to anyone


## Groups and their connection

groups-label = Gruppen
groups-show = Die Gruppen zeigen
group-add = Gruppe hinzufügen
group-muted = Stummgeschaltet
group-unnamed = Neue Gruppe
group-default-name = Meine Geräte
unread = { $count ->
    [one] eine ungelesene Nachricht
   *[other] { $count } ungelesene Nachrichten
}
group-devices = { $count ->
    [one] nur dieses Gerät
   *[other] { $count } Geräte
}
connection-short-connecting = Wird verbunden …
connection-short-none = Keine Verbindung
connection-short-unsupported = Falsche Version
status-short-not-joined = Nicht mehr dabei
status-short-restored = Aus einer Sicherung
status-short-left = Ausgetreten
status-short-removed = Wurde entfernt
status-short-admission-void = Nicht aufgenommen
status-short-destroyed = Wurde aufgelöst
status-short-group-full = War voll
status-short-store-reset = Neu angefangen
status-short-refused = Anfrage abgelehnt
status-short-leaving = Wird verlassen …
status-short-destroying = Wird aufgelöst …
relay-here = diesen Computer
status-joining = Beitritt läuft …
status-not-joined = Dieses Gerät ist nicht mehr in der Gruppe
status-restored = Diese Gruppe stammt aus einer Sicherung
status-left = Dieses Gerät hat die Gruppe verlassen
status-removed = Dieses Gerät wurde aus der Gruppe entfernt
status-admission-void = Dieses Gerät wurde doch nicht aufgenommen
status-destroyed = Die Gruppe wurde aufgelöst
status-group-full = Die Gruppe war voll
status-store-reset = Dieses Gerät hat neu angefangen und ist nicht mehr in der Gruppe
status-leaving = Die Gruppe wird verlassen …
status-destroying = Die Gruppe wird aufgelöst …
connection-connected = Verbunden über { $relay }
connection-connecting = Verbindung über { $relay } wird hergestellt …
connection-disconnected = Keine Verbindung über { $relay }; es wird weiter versucht
    .action = Prüfe, ob das Relay läuft. Was du schreibst, wartet hier und geht von selbst hinaus.
connection-name-not-found = Den Namen { $relay } kennt dieses Netz nicht
    .action = Prüfe den Namen in der Adresse des Relays und die Verbindung dieses Computers.
connection-refused = Keine Verbindung über { $relay }: Dort läuft kein Relay
    .action = Starte das Relay oder prüfe den Port in seiner Adresse. Was du schreibst, wartet hier.
connection-refused-here = Das Relay auf diesem Computer läuft nicht
    .action = Schalte es unten ein, oder lies dort, warum es nicht läuft. Was du schreibst, wartet hier und geht von selbst hinaus.
connection-owner-absent = { $relay } ist nicht erreichbar
    .action = Öffne Sealpost auf { $relay } und prüfe, ob das Relay dort an ist. Was du schreibst, wartet bis dahin hier.
connection-no-answer = Keine Verbindung über { $relay }: Dort antwortet niemand
    .action = Es ist aus, in einem anderen Netz, oder eine Firewall steht dazwischen. Was du schreibst, wartet hier und geht von selbst hinaus.
connection-something-else = Keine Verbindung über { $relay }: Was dort antwortet, ist kein Relay
    .action = Prüfe den Port in der Adresse des Relays; dort hört ein anderes Programm zu.
connection-wrong-key = Keine Verbindung über { $relay }: Dort antwortet ein anderes Relay; ihm wurde nichts gegeben
    .action = Frage die Person, die das Relay betreibt, nach seiner aktuellen Adresse.
connection-no-relay = Diese Gruppe hat noch kein Relay
    .action = Wähle eines mit „Relay wechseln“: das auf diesem Computer oder eines, dessen Adresse du hast.
connection-none-reached = Die anderen sind nicht erreichbar
    .action = Öffne Sealpost auf einem anderen Computer der Gruppe, oder prüfe die Verbindung dieses Computers. Was du schreibst, wartet bis dahin hier.
connection-none-left = Diese Gruppe hat kein Relay mehr
    .action = Füge unter „Relay“ einen Server hinzu, oder benutze diesen Computer als Relay.
connection-lost = Die Verbindung über { $relay } ist abgebrochen; es wird weiter versucht
    .action = Zu tun ist nichts. Was du schreibst, wartet hier und geht von selbst hinaus.
connection-unavailable = Keine Verbindung über { $relay }: Das Relay kann gerade niemanden bedienen; es wird weiter versucht
    .action = Wer das Relay betreibt, kann sehen, warum; oft ist es eine volle Platte. Was du schreibst, wartet hier.
connection-unsupported = Keine Verbindung über { $relay }: Das Relay braucht eine andere Version von Sealpost
    .action = Aktualisiere das ältere von beiden: Sealpost hier oder das Relay.
devices-reachable = { $count ->
    [one] { $names } ist erreichbar
   *[other] { $names } sind erreichbar
}
    .many = { $count } Computer sind erreichbar
devices-unreachable = { $count ->
    [one] { $names } ist nicht erreichbar
   *[other] { $names } sind nicht erreichbar
}
    .many = { $count } Computer sind nicht erreichbar
devices-heard = Letzter Kontakt mit { $name } { $ago }
    .short = letzter Kontakt { $ago }
devices-waiting-here = { $count ->
    [0] Keine deiner Nachrichten wartet auf diesem Computer
    [one] 1 Nachricht wartet auf diesem Computer
   *[other] { $count } Nachrichten warten auf diesem Computer
}
devices-keep-running = { $count ->
    [one] { $names } bekommt deine wartenden Nachrichten, sobald Sealpost dort und auf diesem Computer gleichzeitig läuft.
   *[other] { $names } bekommen deine wartenden Nachrichten, sobald Sealpost dort und auf diesem Computer gleichzeitig läuft.
}
    .many = { $count } Computer bekommen deine wartenden Nachrichten, sobald Sealpost dort und auf diesem Computer gleichzeitig läuft.
group-name = Name der Gruppe
group-name-hint = Alle in der Gruppe sehen ihn, auch jedes Gerät, das später dazukommt.
group-name-new-hint = Freiwillig, etwa „Familie“.
group-rename = Gruppe umbenennen
group-renamed = Die Gruppe heißt jetzt { $group }.
members-full = Die Gruppe ist voll: Sie fasst höchstens { $max } Computer. Entferne einen, der nicht mehr benutzt wird.
clock-ahead = Die Uhr dieses Computers geht um { $span } vor. Stell sie richtig: Mit einer falschen Uhr verfallen Nachrichten zu früh oder werden abgelehnt.
clock-behind = Die Uhr dieses Computers geht um { $span } nach. Stell sie richtig: Mit einer falschen Uhr verfallen Nachrichten zu früh oder werden abgelehnt.
ended-about = Hier kann nichts mehr geschrieben werden; die Nachrichten, die dieses Gerät hat, behält es.
ended-about-restored = Du kannst ihre Nachrichten lesen. Eine Sicherung enthält keine Schlüssel: Tritt wieder bei, um zu schreiben und zu empfangen.
ended-about-left = Was bisher ankam, bleibt hier zum Lesen. Um zurückzukommen, bitte um einen Kopplungscode.
ended-about-leaving = Die anderen erfahren es, sobald das Relay antwortet. Hier kann nichts mehr geschrieben werden; die Nachrichten, die dieses Gerät hat, behält es.
ended-about-destroying = Die anderen erfahren es, sobald das Relay antwortet. Hier kann nichts mehr geschrieben werden; die Nachrichten, die ein Gerät hat, behält es.
ended-about-store-reset = Um zurückzukommen, bitte um einen Kopplungscode, und entferne den alten Eintrag dieses Geräts auf einem anderen.
ended-about-removed = Ein anderes Gerät hat dieses entfernt. Was bisher ankam, bleibt hier zum Lesen; was noch hinausgehen sollte, wurde aufgegeben. Um zurückzukommen, bitte um einen Kopplungscode.
ended-about-admission-void = Das Gerät, das dieses aufgenommen hat, wurde gleichzeitig selbst entfernt; die anderen haben dieses deshalb nie gezählt. Um hineinzukommen, bitte ein Gerät der Gruppe um einen neuen Kopplungscode.
ended-about-group-full = Die Gruppe war voll: Gleichzeitig wurden andere aufgenommen. Jemand muss zuerst Platz machen; bitte dann um einen neuen Code.
ended-about-destroyed = Ein Gerät der Gruppe hat sie für alle beendet. Was bisher ankam, bleibt hier zum Lesen.

## Messages

messages-label = Nachrichten
messages-loading = Die Nachrichten werden geöffnet …
messages-spoken = { $count } neue Nachrichten
message-spoken = { $name }: { $text }
message-mine = Von diesem Gerät
# Behind an author's name: the phone that the message was written on.
message-via = von { $phone }
message-unknown = Eine Nachricht, die diese Version nicht zeigen kann
message-show-all = Alles zeigen
message-written = geschrieben am { $moment }
new-messages = Neue Nachrichten
jump-end = Zur neuesten
jump-new = { $count ->
    [one] Eine neue Nachricht
   *[other] { $count } neue Nachrichten
}
day-today = Heute
day-yesterday = Gestern
empty-alone = Bisher ist es nur dieses Gerät
empty-alone-about = Kopple ein zweites Gerät, und was du hier schreibst, kommt dort an.
empty-new = Bisher nur auf diesem Computer
empty-new-about = Was du schreibst, bleibt hier und auf den Handys, die du koppelst.
kept-hint = Bisher nur auf diesem Computer und seinen Handys. Ein Computer, der später dazukommt, bekommt sie nur, wenn du sie weitergibst.
empty-group = Noch keine Nachrichten
empty-group-about = Was du schreibst, geht an jedes Gerät dieser Gruppe, und sonst kann es niemand lesen. Ein Gerät, das später dazukommt, bekommt frühere Nachrichten nur, wenn jemand sie weitergibt.
empty-ended = Keine Nachrichten
empty-ended-about = Von dieser Gruppe sind keine Nachrichten auf diesem Gerät.
composer-label = Nachricht schreiben
composer-unsent = Dein Entwurf wird nicht aufbewahrt.
composer-unsent-copy = Entwurf kopieren
composer-left = Noch etwa { $left } Zeichen
composer-too-long = { $over } Zeichen zu lang. Kürze die Nachricht oder sende sie als Datei.
send = Senden
composer-draft-too-long = Nach einem Neustart bleibt von einem so langen Entwurf nur der Anfang.
message-failed-spoken = Nicht zugestellt: { $text }
message-retry = Nochmals versuchen
message-retry-of = Nochmals versuchen: { $text }
message-retried = Wieder auf dem Weg.
message-copy = Text kopieren
message-copy-of = Text kopieren: { $text }
message-delete = Löschen
message-delete-of = Löschen: { $text }
message-delete-title = Diese Nachricht hier löschen?
message-delete-does = Die Nachricht wird auf diesem Gerät gelöscht.
message-delete-not = Andere Geräte behalten ihre Kopie oder bekommen sie noch.
message-deleted = Auf diesem Gerät gelöscht.
selection-count = { $count } ausgewählt
selection-save = Speichern …
selection-delete =
    { $count ->
        [one] Diese Nachricht hier löschen?
       *[other] { $count } Nachrichten hier löschen?
    }
    .about = Die Auswahl wird auf diesem Gerät gelöscht, samt Sealposts Kopien ihrer Dateien.
forward-title =
    { $count ->
        [one] Diese Nachricht weiterleiten
       *[other] { $count } Nachrichten weiterleiten
    }
    .about = Die ganze Gruppe bekommt eine Kopie von dir, ohne den Namen des Absenders.
    .timer = Die Kopie verschwindet nicht mit dem Original. Es gilt die Frist der anderen Gruppe.

## Replies, reactions, edits and timers

message-reply = Antworten
message-react = Reagieren
message-more = Weitere Aktionen
message-edited = bearbeitet
message-passed-on = Weitergegeben von { $name }
message-disappears = Verschwindet am { $moment }
quote-label = Antwort auf
quote-show = Ursprüngliche Nachricht zeigen
quote-missing = Ursprüngliche Nachricht nicht verfügbar
composer-reply = Antwort an { $name }
composer-reply-own = Antwort auf deine Nachricht
composer-edit = Nachricht bearbeiten
delete-everywhere = Für alle löschen
delete-everywhere-title = Diese Nachricht für alle löschen?
delete-everywhere-does = Die Nachricht wird hier sofort gelöscht, auf den anderen Geräten, sobald sie online sind.
delete-everywhere-files = Ihre Dateien werden vom Relay gelöscht, ebenso Sealposts Kopien davon.
delete-everywhere-not = Jemand kann sie schon gelesen, kopiert oder gespeichert haben.
delete-everywhere-done = Für alle gelöscht.
keepers-edit = { $count ->
    [one] { $names } braucht vielleicht ein Update und behält bis dahin den ursprünglichen Text.
   *[other] { $names } brauchen vielleicht ein Update und behalten bis dahin den ursprünglichen Text.
}
keepers-delete = { $count ->
    [one] { $names } braucht vielleicht ein Update und behält bis dahin die Nachricht.
   *[other] { $names } brauchen vielleicht ein Update und behalten bis dahin die Nachricht.
}
keepers-timer = { $count ->
    [one] { $names } braucht vielleicht ein Update und behält bis dahin alle Nachrichten.
   *[other] { $names } brauchen vielleicht ein Update und behalten bis dahin alle Nachrichten.
}
timer-title = Verschwindende Nachrichten
timer-off = Aus
timer-state = Verschwindende Nachrichten: { $time }
timer-about = Jedes Gerät löscht neue Nachrichten so lange nach ihrer Ankunft dort, auch ungelesene. Jedes Mitglied kann das ändern.
timer-limits = Frühere Nachrichten bleiben, ebenso alles, was jemand kopiert oder gespeichert hat.
clear = Verlauf leeren
clear-title = Den Verlauf von { $group } leeren?
clear-does = Alle Nachrichten dieser Gruppe werden auf diesem Gerät gelöscht, samt Sealposts Kopien ihrer Dateien. Das lässt sich nicht rückgängig machen.
clear-not-others = Die anderen Mitglieder behalten ihre Nachrichten und bekommen auch die Texte, die hier noch warten. Dieses Gerät bleibt in der Gruppe.
clear-not-saved = Gespeicherte Dateien und Sicherungen bleiben, wie sie sind.
clear-done = Verlauf geleert.
emoji-insert = Emoji einfügen
emoji-more = Weitere Emojis
emoji-search = Emoji suchen
emoji-none = Kein Emoji gefunden
emoji-tone = Hautton ändern ({ $tone } von 6)
emoji-smileys = Smileys
emoji-people = Menschen
emoji-nature = Tiere und Natur
emoji-food = Essen und Trinken
emoji-places = Reisen und Orte
emoji-activities = Aktivitäten
emoji-objects = Gegenstände
emoji-symbols = Symbole
emoji-flags = Flaggen

## Sending to some devices

to-label = An
to-everyone = Alle
    .about = Alle Geräte der Gruppe
to-list = Wer es bekommt
    .several = Setze Häkchen, um mehrere zu wählen.
    .include = { $name } einbeziehen
to-phone = Handy · { $computer } kann mitlesen
to-outdated = Erst verfügbar, wenn Sealpost auf { $computer } aktualisiert und gestartet wurde
    .short = Braucht ein Update
to-gone = Ehemaliges Gerät
    .about = Ein gewähltes Gerät ist nicht mehr in der Gruppe. Wähle neu.
to-nobody = Ehemalige Geräte
to-undecided = Geräte wählen
    .about = Dieser Entwurf war nur für einige Geräte gedacht. Wähle, wer ihn bekommt.
to-reply = Eine Antwort geht nur an die Geräte, die die Nachricht haben.
to-names = An { $names }
to-here = Diese Nachricht ist nur für diesen Computer oder seine Handys. Kein anderer Computer bekommt sie.
to-forward = Was du weiterleitest, war nur für einige Geräte. Jetzt bekommt es jedes Gerät der Gruppe.
to-clipboard = Geräte, die sie bekommen

## How far an own message has come

delivery-nobody = Hier aufbewahrt
delivery-withdrawn = Nicht an { $names } hinausgegangen
delivery-waiting = Wartet
    .count = { $count ->
        [one] eine wartet
       *[other] { $count } warten
    }
delivery-sending = Wird übergeben
    .count = { $count ->
        [one] eine wird übergeben
       *[other] { $count } werden übergeben
    }
delivery-only-here = Nur auf diesem Computer
delivery-here-for = Liegt für { $names } noch auf diesem Computer
delivery-here-one = Liegt noch auf diesem Computer
delivery-on-relay = Auf dem Relay für { $count } von { $total }
delivery-on-relay-one = Auf dem Relay
delivery-delivered = Zugestellt an { $count } von { $total }
delivery-delivered-one = Zugestellt
delivery-downloaded = Heruntergeladen von { $count } von { $total }
delivery-downloaded-one = Heruntergeladen
delivery-read = Gelesen von { $count } von { $total }
delivery-read-one = Gelesen
delivery-failed = Gescheitert
    .count = { $count ->
        [one] eine gescheitert
       *[other] { $count } gescheitert
    }
delivery-too-large = zu groß für das Relay
    .action = Das Relay erlaubt nur kleinere. Sende sie in Teilen.
delivery-malformed = das Relay konnte sie nicht lesen
    .action = Aktualisiere Sealpost auf diesem Gerät und schreibe sie noch einmal.
delivery-expired = 30 Tage lang nicht angenommen
    .action = Das Relay war 30 Tage lang nicht zu erreichen. Prüfe es und schreibe sie noch einmal.
delivery-lost = beim Wiederherstellen des anderen Geräts verloren
    .action = Das Gerät wurde auf einen früheren Stand zurückgesetzt. Wenn du weißt, warum, sende die Nachricht noch einmal.
undelivered = nicht rechtzeitig zugestellt
    .action = Das Relay oder das andere Gerät war 30 Tage lang nicht zu erreichen, oder eine Uhr geht falsch. Prüfe das. Geht die Nachricht dann nicht hinaus, sende sie noch einmal.
rejection-inbox-full = { $whom ->
    [me] Das Postfach dieses Geräts auf dem Relay ist voll
    [none] Das Postfach eines Geräts auf dem Relay ist voll
   *[other] Das Postfach von { $name } auf dem Relay ist voll
}
    .action = Sobald das Gerät online ist und seine Nachrichten abholt, ist wieder Platz. Sealpost versucht es weiter.
rejection-rate-limited = { $whom ->
    [me] Das Postfach dieses Geräts auf dem Relay bekommt zu viele Nachrichten
    [none] Das Postfach eines Geräts auf dem Relay bekommt zu viele Nachrichten
   *[other] Das Postfach von { $name } auf dem Relay bekommt zu viele Nachrichten
}
    .action = Sealpost versucht es weiter. Bleibt es so, sag der Person Bescheid, die das Relay betreibt.
rejection-relay-full = Das Relay ist voll
    .action = Wer es betreibt, muss Platz schaffen. Sealpost versucht es weiter.
rejection-not-registered = { $whom ->
    [me] Dieses Gerät ist auf diesem privaten Relay nicht registriert
    [none] Ein Gerät ist auf diesem privaten Relay nicht registriert
   *[other] { $name } ist auf diesem privaten Relay nicht registriert
}
    .action = Bitte die Person, die das Relay betreibt, um ein Zugangstoken. Ein Mitglied gibt es für die ganze Gruppe ein.
rejection-token-unknown = Das Zugangstoken der Gruppe wurde widerrufen
    .action = Bitte die Person, die das Relay betreibt, um ein neues. Ein Mitglied gibt es für die ganze Gruppe ein.
rejection-device-quota = Das Zugangstoken erlaubt keine weiteren Geräte
    .action = Entferne ein Gerät, oder bitte die Person, die das Relay betreibt, um ein Token für mehr Geräte.
rejection-byte-quota = Die Gruppe hat ihren Platz auf dem Relay aufgebraucht
    .action = Sobald die anderen Geräte ihre Nachrichten abholen, ist wieder Platz. Wer das Relay betreibt, kann auch mehr erlauben.
rejection-unavailable = Das Relay kann gerade keine Nachrichten annehmen
    .action = Sealpost versucht es weiter. Bleibt es so, sag der Person Bescheid, die das Relay betreibt.
detail-title = Details zur Nachricht
detail-written = Geschrieben am { $moment }
detail-passed-on = { $name } hat diese Nachricht weitergegeben, als dieses Gerät dazukam. Für Text und Absender steht nur { $name } ein.
detail-nobody = Als du das geschrieben hast, war kein anderer Computer in der Gruppe. Wer später dazukommt, bekommt es nur, wenn du frühere Nachrichten weitergibst.
detail-kept = Geräte holen sie, wenn sie online sind. Das Relay bewahrt sie höchstens bis { $date } auf.
detail-here = Solange dieser Computer aus ist, kommt sie bei { $names } nicht an.
detail-no-receipt = Von { $names } wird keine Bestätigung erwartet: Dort sind sie ausgeschaltet, oder die Version von Sealpost ist älter. Die Nachricht kann trotzdem angekommen sein.

## Sending and receiving files

notification-files =
    { $files ->
        [0] Ein Ordner von { $author }
        [one] Eine Datei von { $author }
       *[other] { $files } Dateien von { $author }
    }
notification-copied = Eine neue Nachricht ist in der Zwischenablage
notification-copied-from = Eine Nachricht von { $author } ist in der Zwischenablage
notification-clipboard-queued-for = Die Zwischenablage ist unterwegs zu { $names }
notification-clipboard-queued = Die Zwischenablage ist unterwegs
notification-no-group = Es gibt noch keine Gruppe für diese Dateien. Starte eine oder tritt einer bei, und versuche es dann noch einmal.
notification-new-message = Neue Nachricht
notification-test = Das ist ein Test. Benachrichtigungen funktionieren auf diesem Handy.
notification-renew = Öffne Sealpost, um weiter Benachrichtigungen zu bekommen.
notification-code-delivered = Die andere Seite hat deine Dateien erhalten.
notification-code-saved = Die angenommenen Dateien sind gespeichert.
file-name-text = Text.txt
file-name-image = Eingefügtes Bild.png
file-dialog-files = Dateien zum Senden auswählen
file-dialog-folders = Ordner zum Senden auswählen
file-dialog-save = Speichern unter
file-dialog-save-folder = Ordner zum Speichern auswählen
attach = Dateien anhängen
attach-files = Dateien …
attach-folder = Ordner …
attach-text = Als Datei senden …
attach-pasted-text = Den Text als Datei senden …
attach-drop = Zum Senden hier ablegen
attach-drop-group = Hier ablegen, um an { $group } zu senden
attach-drop-device = Auf einem Gerät ablegen, um nur dorthin zu senden
attach-drop-about = Du siehst zuerst eine Vorschau.
attach-title = An { $group } senden
attach-group = An die Gruppe
attach-caption = Begleittext hinzufügen
attach-remove = Entfernen
attach-measuring = Wird geprüft …
attach-preparing = Wird vorbereitet …
attach-skip-unreadable = Unlesbare Dateien auslassen
changes-count = { $count ->
    [one] Ein Element ist geändert oder ausgelassen
   *[other] { $count } Elemente sind geändert oder ausgelassen
}
changes-kind = { $kind ->
    [linkOutside] Ausgelassen: Die Verknüpfung ist absolut oder könnte aus dem Ordner hinausführen.
    [linkOverflow] Ausgelassen: Die Nachricht hat keinen Platz für weitere Verknüpfungen.
    [special] Ausgelassen: Es ist eine Gerätedatei, eine Pipe oder ein Socket.
    [unreadable] Ausgelassen: Es ließ sich nicht lesen.
    [nameNotUnicode] Ausgelassen: Der Name ist kein gültiges Unicode.
    [linkNotCreated] Die Verknüpfung wurde nicht angelegt: Es wurde automatisch gespeichert, oder sie ist hier nicht möglich.
    [renamed] Es wird als „{ $name }“ gespeichert.
    [notExecutable] Es wurde ohne das Recht zum Ausführen gespeichert. Versuche nach automatischem Speichern „Speichern unter …“.
    [notPrivate] Es war privat, hat hier aber die üblichen Rechte dieses Laufwerks.
   *[omitted] Ausgelassen.
}
changes-more = Nicht aufgeführt: { $count }
changes-truncated = Nicht alle Verknüpfungen und Rechte passen in die Nachricht, deshalb wird der Ordner als privat gespeichert. In einem Archiv blieben alle erhalten.
attach-keep-location = Das Original mit Aufnahmeort senden
attach-location-removed = { $count ->
    [one] Ein Foto enthält seinen Aufnahmeort. Sealpost entfernt ihn; deine Datei bleibt unverändert.
   *[other] { $count } Fotos enthalten ihren Aufnahmeort. Sealpost entfernt ihn; deine Dateien bleiben unverändert.
}
attach-location-shared = { $count ->
    [one] Alle in der Gruppe können herausfinden, wo das Foto aufgenommen wurde.
   *[other] Alle in der Gruppe können herausfinden, wo { $count } Fotos aufgenommen wurden.
}
attach-location-kept = Die Datei kann ihren Aufnahmeort enthalten. Videos, manche Raw-Formate und sehr große Fotos behalten ihn.
attach-location-folder = Dateien darin können ihren Aufnahmeort behalten: Videos, manche Raw-Formate, sehr große Fotos und in Ordnern über 2 GiB alle Fotos.
attach-outdated = { $count ->
    [one] { $names } braucht vielleicht ein Update, um die Dateien zu bekommen.
   *[other] { $names } brauchen vielleicht ein Update, um die Dateien zu bekommen.
}
files-title = Dateien
files-items = { $count ->
    [one] 1 Element
   *[other] { $count } Elemente
}
files-count = { $count ->
    [one] 1 Datei
   *[other] { $count } Dateien
}
files-more = und { $count } mehr
files-kinds = Was aufgelistet wird
files-photos = Fotos
    .none = Noch keine Fotos
    .about = Die Fotos und Videos aus den Nachrichten dieser Gruppe erscheinen hier, nach Monaten geordnet.
files-files = Dateien
    .none = Noch keine Dateien
    .about = Die Dokumente, Ordner und anderen Dateien aus den Nachrichten dieser Gruppe stehen hier.
files-links = Links
    .none = Noch keine Links
    .about = Die Webadressen aus den Nachrichten dieser Gruppe stehen hier.
files-filter = Filter
files-filter-name = Name suchen
files-filter-device = Von welchem Gerät
    .all = Alle Geräte
    .computers = Computer
    .phones = Handys
files-from-phone = { $phone } über { $computer }
files-nothing = Nichts gefunden
    .about = Der Filter sucht in Namen, Beschriftungen und Links, aber nicht in Dateien oder Ordnern.
    .clear = Filter zurücksetzen
files-menu = Weitere Aktionen
files-details = Details
files-options = Optionen
    .title = Herunterladen und Speichern
files-fetch-all = Alles herunterladen
    .about = Dateien dieser Gruppe auf diesem Computer behalten, egal wie groß sie sind.
files-show-message = In der Unterhaltung zeigen
files-remove = Kopie entfernen
    .menu = Kopie entfernen…
files-remove-title = Diese Kopie entfernen?
files-remove-warning = Das ist vielleicht die letzte Kopie. Wenn du die Dateien weder gespeichert noch ihre Originale hast, kommen sie nur zurück, solange das Relay oder ein anderes Gerät sie noch hat.
files-remove-does = Sealpost löscht seine Kopie von { $name } auf diesem Computer und legt von selbst keine neue an. Die Nachricht bleibt.
spoken-image = Bild { $name }, { $size }.
spoken-folder = Ordner { $name }, { $size }.
spoken-file = { $count ->
    [one] Datei { $name }, { $size }.
   *[other] { $name }, { $size }.
}
transfer-action-of = { $action }: { $name }
transfer-download = Herunterladen
transfer-save = In Downloads speichern
transfer-save-as = Speichern unter …
transfer-show = Im Ordner zeigen
transfer-open = Öffnen
transfer-pause = Anhalten
transfer-resume = Fortsetzen
transfer-uploading = Wird hochgeladen
transfer-downloading = Wird geladen
transfer-saving = Wird gespeichert
transfer-amount = { $done } von { $total }
transfer-speed = { $size }/s
transfer-left = noch { $time }
transfer-until = Auf dem Relay bis { $when }
transfer-from-members = Kommt von einem anderen Gerät
transfer-paused = Angehalten
transfer-saved = Gespeichert in { $folder }
transfer-no-copy = Sealpost hat auf diesem Computer keine Kopie.
transfer-cancelled = Du hast diese Übertragung abgebrochen.
transfer-passing-on = Auf diesem Computer ist alles angekommen. Die anderen erhalten es, sobald das Relay erreichbar ist.
transfer-wait-relay = Wartet auf das Relay
    .about = Es geht weiter, sobald das Relay erreichbar ist.
transfer-wait-sender = Wartet auf das sendende Gerät
    .about = Es geht weiter, sobald es den Rest hochlädt.
transfer-wait-phone = Wartet auf das Handy
    .about = Öffne die Sealpost-Seite auf dem Handy, damit es weitergeht.
transfer-wait-relay-full = Das Relay ist voll
    .about = Es geht weiter, sobald dort wieder Platz ist.
transfer-wait-disk-full = Der Datenträger ist voll
    .about = Schaffe Platz auf diesem Computer, dann geht es weiter.
transfer-wait-not-registered = Das Relay kennt dieses Gerät nicht
    .about = Es ist privat. Gib ein Zugangstoken dafür ein, dann geht es weiter.
transfer-cancel-title = Diese Übertragung abbrechen?
transfer-cancel-does = Das Hochladen endet, und die Dateien werden vom Relay gelöscht. Es lässt sich nicht fortsetzen.
transfer-cancel-not = Die anderen sehen weiterhin die Nachricht mit Namen, Begleittext und Vorschau.
transfer-cancel-go = Übertragung abbrechen
viewer-open = { $name } ansehen
viewer-previous = Vorheriges Bild
viewer-next = Nächstes Bild
viewer-zoom = Volle Größe
viewer-video = Sealpost spielt keine Videos ab. Öffne dieses in einem anderen Programm.
viewer-other-format = Sealpost kann dieses Bild nicht vollständig anzeigen. Öffne es in einem anderen Programm.
viewer-place = { $place } von { $count }
album-save = Alle speichern …
keep-copy = Eine Kopie behalten?
    .about = Diese Nachricht verschwindet, aber eine Kopie, die du speicherst, öffnest oder einfügst, bleibt, bis du sie löschst.
    .confirm = Kopie behalten
auto-save = Automatisch speichern
    .about = Neue Dateien von anderen Geräten kommen in einen Ordner, außer solchen, die verschwinden.
auto-save-choose = Ordner auswählen …
auto-save-offer = Dateien dieser Gruppe automatisch speichern?
    .decline = Nicht automatisch speichern
delivery-upload = Hochladen abgebrochen
    .action = In der Nachricht selbst steht, warum und was du tun kannst.
detail-files-kept = Das Relay bewahrt die Dateien auf, bis jedes Gerät sie heruntergeladen hat, längstens bis { $moment }.
message-delete-files = Auch Sealposts Kopie der Dateien wird gelöscht, und ein laufender Download wird abgebrochen.
auto-fetch = Dateien automatisch herunterladen
    .about = Sealpost bewahrt sie verschlüsselt auf diesem Computer auf. Größere Dateien folgen spätestens nach einer Woche, wenn Platz ist und du sie nicht abgebrochen hast. Bei „Nie“ folgen sie nicht. Um alle Dateien einer Gruppe sofort zu laden, öffne dort „Dateien“.
auto-fetch-never = Nie
auto-fetch-up-to = Bis { $size }
keep-once = Dateien nur einmal aufbewahren
    .about = Sealpost löscht in allen Gruppen seine eigene Kopie einer Datei nach 30 Tagen, eine ältere sofort, sofern du dieselbe Datei an einem sicheren Ort hast. Downloads ist keiner.
    .warning = Deine Datei bleibt unberührt, ist dann aber die einzige auf diesem Computer. Wenn du sie verschiebst, änderst oder löschst, kann nur noch ein anderes Gerät sie liefern.
    .not = Eine Kopie bleibt, wenn deine Datei geändert wurde oder in Downloads, in einem temporären Ordner, auf einem Wechseldatenträger oder einer Netzwerkfreigabe liegt.
    .title = Dateien nur einmal aufbewahren?
    .question = Dateien nur einmal aufbewahren und { $size } freigeben?
    .no = Kopien behalten
storage-title = Speicherplatz
storage-checking = Dateien werden geprüft …
storage-messages = Nachrichten: { $size }
storage-copies = Kopien von Dateien: { $size }
storage-freeable = Einsparbar: { $size }
space-used = Sealposts Kopien von Dateien belegen { $size }.
space-free = Platz schaffen …
space-free-title = Sealposts Zweitkopien löschen?
space-free-warning = Deine gespeicherten Dateien und deine Originale sind dann die einzigen auf diesem Computer. Wenn du eine davon verschiebst, änderst oder löschst, kann nur noch ein anderes Gerät sie liefern.
space-free-does = Sealpost löscht in allen Gruppen seine eigene Kopie einer Datei, wenn es dieselbe Datei an einem sicheren Ort findet. Downloads ist keiner.
space-free-not = Deine Originale und die Dateien, die du in einem Ordner gespeichert hast, bleiben unberührt.
space-free-not-last = Alle anderen Kopien bleiben. Sie werden danach aufgelistet, und du kannst sie einzeln entfernen.
space-free-go = Zweitkopien löschen
space-freed = { $size } freigegeben.
space-remaining = { $count ->
    [one] 1 Kopie bleibt
   *[other] { $count } Kopien bleiben
}
    .about = Jede ist vielleicht die letzte oder wird noch gebraucht. Die größten stehen oben.
backup-no-files = Die Namen von Dateien und Fotos sind enthalten, ihr Inhalt nicht.
backup-files-left-out = { $count ->
    [one] Eine Nachricht hat Dateien. Deren Inhalt ist nicht enthalten; speichere die, die du brauchst.
   *[other] { $count } Nachrichten haben Dateien. Deren Inhalt ist nicht enthalten; speichere die, die du brauchst.
}
shortcut-attach = Dateien anhängen

## Members

members-title = { $count ->
    [one] Mitglieder: nur dieses Gerät
   *[other] Mitglieder ({ $count })
}
members-about = Alle Geräte einer Gruppe sind gleich: Keines ist das Hauptgerät.
fingerprint = Fingerabdruck
member-title = Gerät
member-since = Hier bekannt seit
member-added-by = Hinzugefügt von
member-added-by-unknown = Diesem Gerät nicht bekannt
device-reachable = Jetzt erreichbar
device-unreachable = Nicht erreichbar
device-unreachable-heard = Nicht erreichbar, letzter Kontakt { $ago }
device-heard = Letzter Kontakt { $ago }
device-never-heard = Noch kein Kontakt
device-waiting = { $count ->
    [one] 1 Nachricht wartet
   *[other] { $count } Nachrichten warten
}
    .here = { $count ->
        [one] 1 Nachricht wartet auf diesem Computer
       *[other] { $count } Nachrichten warten auf diesem Computer
    }
    .partly = { $count } Nachrichten warten, { $here } davon auf diesem Computer
device-removal-unconfirmed = Hat das Entfernen von { $names } noch nicht bestätigt
member-last-message = Letzte Nachricht
member-no-message = Noch keine Nachricht
member-phone = Handy, über { $computer }
member-phone-manage = Verwalten
member-presence = Ob ein Computer erreichbar ist, weiß Sealpost nur, wenn das Relay dort oder hier läuft. Sonst zeigt es den letzten Kontakt. Wer ein Relay der Gruppe betreibt, sieht, welche Geräte damit verbunden sind.
member-remove = Aus der Gruppe entfernen
member-removed = { $name } wurde entfernt.
protection-about = Nachrichten sind immer Ende-zu-Ende-verschlüsselt. Mit Zusatzschutz (Forward Secrecy) werden alte Schlüssel gelöscht: Ein später gestohlener Schlüssel öffnet nicht, was jemand unterwegs mitgeschnitten hat. Für die auf einem Gerät gespeicherten Nachrichten gilt das nicht.
protection-waiting = Noch kein Zusatzschutz: wartet auf Schlüssel
    .why = { $device ->
        [phone] Er beginnt, wenn du auf dem Handy die aktuelle Sealpost-Seite öffnest. Falls nicht, lade die Seite neu.
       *[computer] Er beginnt von selbst, sobald beide Computer Schlüssel ausgetauscht haben.
    }
protection-too-old = Kein Zusatzschutz: Update nötig
    .why = { $device ->
        [phone] Das Handy hat eine ältere Sealpost-Seite. Lade sie neu. Wurde es über einen Server gekoppelt, aktualisiere zuerst den Server.
       *[computer] Auf dem Computer läuft eine ältere Version von Sealpost. Nachrichten für ihn warten bis zum Update, höchstens 30 Tage.
    }
protection-unconfirmed = Zusatzschutz verzögert: neuer Schlüssel seit { $date } unbestätigt
    .why = Dieser Computer behält einen alten Schlüssel, bis das Gerät den neuen bestätigt. Dessen letzte Nachrichten sind deshalb noch nicht abgedeckt. Öffne dort Sealpost.
protection-silent = Seit { $date } nichts gehört: kein Zusatzschutz
    .why = Ein einziger Schlüssel auf dem Gerät öffnet alles, was ihm seitdem geschrieben wurde. Öffne dort Sealpost oder entferne das Gerät, wenn es weg ist.
pending-title = Die letzte Änderung der Mitglieder wartet noch
pending-about = Für diese Geräte hat das Relay sie noch nicht angenommen; sie benutzen vielleicht noch die alte Mitgliederliste. Lass Sealpost geöffnet.
pending-unnamed = Unbekanntes Gerät
pending-former = nicht mehr Mitglied
compare-title = Vergleichscode
compare-about = Ein Code über die Schlüssel beider Geräte. Zeigt { $name } denselben, ist niemand dazwischen.
compare-show = Code zeigen
compare-how = Öffne auf { $name } die Mitglieder dieser Gruppe, wähle { $me } und vergleiche. Jede Ziffer muss gleich sein; es eilt nicht.
history-title = Verlauf der Mitglieder
history-loading = Der Verlauf wird gelesen …
history-empty = Noch ist nichts geschehen.
history-about = So, wie dieses Gerät davon erfahren hat. Was vor seinem Beitritt geschah, weiß es nicht.
history-added = { $whom ->
    [me] { $actor ->
        [none] Dieses Gerät wurde hinzugefügt
       *[other] { $by } hat dieses Gerät hinzugefügt
    }
   *[other] { $actor ->
        [me] Dieses Gerät hat { $who } hinzugefügt
        [none] { $who } wurde hinzugefügt
       *[other] { $by } hat { $who } hinzugefügt
    }
}
history-removed = { $whom ->
    [me] { $actor ->
        [none] Dieses Gerät wurde entfernt
       *[other] { $by } hat dieses Gerät entfernt
    }
   *[other] { $actor ->
        [me] Dieses Gerät hat { $who } entfernt
        [none] { $who } wurde entfernt
       *[other] { $by } hat { $who } entfernt
    }
}
history-left = { $whom ->
    [me] Dieses Gerät hat die Gruppe verlassen
   *[other] { $who } hat die Gruppe verlassen
}
history-present = { $who } war schon in der Gruppe
history-created = { $actor ->
    [me] Dieses Gerät hat die Gruppe begonnen
    [none] Die Gruppe wurde begonnen
   *[other] { $by } hat die Gruppe begonnen
}
history-joined = { $actor ->
    [none] Dieses Gerät ist beigetreten
   *[other] Dieses Gerät ist beigetreten; { $by } hat es eingelassen
}
history-renamed = { $whom ->
    [me] Dieses Gerät heißt jetzt { $who } statt { $other }
   *[other] { $other } heißt jetzt { $who }
}
history-timer = { $whom ->
    [me] Dieses Gerät hat verschwindende Nachrichten auf { $time } gestellt
   *[other] { $who } hat verschwindende Nachrichten auf { $time } gestellt
}
history-timer-off = { $whom ->
    [me] Dieses Gerät hat verschwindende Nachrichten ausgeschaltet
   *[other] { $who } hat verschwindende Nachrichten ausgeschaltet
}
history-passed-to = { $count ->
    [one] Dieses Gerät hat eine frühere Nachricht an { $who } weitergegeben
   *[other] Dieses Gerät hat { $count } frühere Nachrichten an { $who } weitergegeben
}
history-passed-from = { $count ->
    [one] { $who } hat eine frühere Nachricht weitergegeben
   *[other] { $who } hat { $count } frühere Nachrichten weitergegeben
}
history-passing-failed = Frühere Nachrichten konnten zwischen diesem Gerät und { $who } nicht übertragen werden
history-key-changed = { $whom ->
    [me] Dieses Gerät hat einen neuen Schlüssel mitgeteilt
   *[other] { $who } hat einen neuen Schlüssel mitgeteilt
}
    .about = Frühere Nachrichten sind dort vielleicht nicht angekommen.
history-name-ignored = { $whom ->
    [me] Ein Versuch, dieses Gerät in „{ $other }“ umzubenennen, wurde ignoriert
   *[other] Ein Versuch, { $who } in „{ $other }“ umzubenennen, wurde ignoriert
}
    .about = Vielleicht will sich ein Mitglied als ein anderes ausgeben; ältere Versionen von Sealpost zeigen womöglich den falschen Namen. Frag die anderen und entferne Geräte, denen du nicht vertraust.
history-key-ignored = { $whom ->
    [me] Ein Versuch, den Schlüssel dieses Geräts zu ersetzen, wurde ignoriert
   *[other] Ein Versuch, den Schlüssel von { $who } zu ersetzen, wurde ignoriert
}
    .about = Vielleicht will ein Mitglied das Gerät aussperren; ältere Versionen von Sealpost benutzen womöglich den falschen Schlüssel. Prüfe die Vergleichscodes und entferne Geräte, denen du nicht vertraust.
history-warning = Warnung:
history-destroyed = { $actor ->
    [me] Dieses Gerät hat die Gruppe aufgelöst
    [none] Die Gruppe wurde aufgelöst
   *[other] { $by } hat die Gruppe aufgelöst
}
remove-title = { $name } aus { $group } entfernen?
remove-does-shut = { $name } bekommt nichts mehr, was in dieser Gruppe geschrieben wird, und was es schreibt, nimmt niemand mehr an.
remove-does-told = Es erfährt, dass es entfernt wurde, und die anderen auch. Wer jetzt aus ist, schreibt ihm bis dahin vielleicht noch.
remove-does-relay = Die Gruppe benutzt das Relay auf { $name } nicht mehr.
remove-keep-servers = { $names } weiter benutzen
    .about = { $count ->
        [one] Dieses Relay stammt von { $name }. Behalte es nur, wenn du dem Betreiber vertraust.
       *[other] Diese Relays stammen von { $name }. Behalte sie nur, wenn du den Betreibern vertraust.
    }
remove-stand-in = Die Gruppe hätte sonst kein funktionierendes Relay. Dieses nimmt Verbindungen aus deinem Netz an.
remove-no-relay = Die Gruppe hat danach kein Relay mehr, das nachweislich funktioniert. Ohne Relay kann sie keine Nachrichten austauschen.
remove-strands = { $count ->
    [one] { $names } hat vielleicht eine ältere Version von Sealpost und verliert dann die Verbindung. Aktualisiere das Gerät zuerst.
   *[other] { $names } haben vielleicht eine ältere Version von Sealpost und verlieren dann die Verbindung. Aktualisiere die Geräte zuerst.
}
remove-not-erase = Die Nachrichten, die { $name } hat, behält es. Dort wird nichts gelöscht.
remove-not-read = Nachrichten, die auf dem Relay schon auf das Gerät warten, kann es noch abholen.
remove-not-files = Was es fertig hochgeladen hat, bleibt auf den Relays abrufbar, die die Gruppe behält.
remove-files-not-here = { $count ->
    [one] 1 Nachricht hat Dateien, die nicht auf diesem Computer sind und die vielleicht nur { $name } hat. Lade sie zuerst herunter.
   *[other] { $count } Nachrichten haben Dateien, die nicht auf diesem Computer sind und die vielleicht nur { $name } hat. Lade sie zuerst herunter.
}
remove-not-final = { $name } kann zurückkommen, mit einem neuen Kopplungscode.
leave-group = Gruppe verlassen
leave-title = „{ $group }“ verlassen?
leave-recent = { $name } kam erst vor wenigen Minuten dazu. Wenn du jetzt gehst und anderswo gleichzeitig ein Gerät eingelassen wird, erfahren die beiden vielleicht nie voneinander. Warte besser, bis die anderen online waren.
leave-recent-me = Dieses Gerät kam erst vor wenigen Minuten dazu. Wenn es jetzt geht und anderswo gleichzeitig ein Gerät eingelassen wird, erfahren manche Geräte vielleicht nie voneinander. Warte besser, bis die anderen online waren.
leave-recent-anyway = Ich möchte trotzdem jetzt gehen
leave-does-told = Die anderen Geräte erfahren es und nehmen dieses von ihrer Liste.
leave-does-quiet = Hier kommt nichts mehr an, und es kann nichts mehr geschrieben werden.
leave-does-waiting = Nachrichten, die noch warten, gehen zuerst hinaus.
leave-does-alone = Die Gruppe endet, da kein anderes Gerät in ihr ist.
leave-not-history = Die Nachrichten auf diesem Gerät bleiben zum Lesen, bis du sie löschst.
leave-not-others = Die Gruppe besteht ohne dieses Gerät weiter, und anderswo wird nichts gelöscht.
leave-not-full = Ein Gerät, dessen Platz auf dem Relay voll ist, erfährt es vielleicht nicht.
destroy-group = Gruppe auflösen
destroy-title = „{ $group }“ für alle auflösen?
destroy-does-end = { $count ->
    [one] Die Gruppe endet auf dem einen Gerät in ihr.
   *[other] Die Gruppe endet auf allen { $count } Geräten, sobald jedes online war.
}
destroy-does-keys = Ihre Schlüssel und ihre Mitgliederliste werden auf jedem von ihnen gelöscht.
destroy-does-waiting = Was auf anderen Geräten noch wartet, geht nicht mehr hinaus.
destroy-not-history = Die Nachrichten, die ein Gerät hat, behält es zum Lesen.
destroy-not-offline = Ein Gerät, das nie wieder online ist, erfährt nichts davon.
destroy-not-back = Es lässt sich nicht zurücknehmen: Um weiterzumachen, beginne eine neue Gruppe und kopple die Geräte neu.
destroy-understood = Ich verstehe, dass die Gruppe damit für alle endet
forget-group = Ohne Warten hier beenden
forget-title = Nicht mehr auf das Relay von „{ $group }“ warten?
forget-does-end = Die Gruppe endet hier sofort, ohne auf ihr Relay zu warten.
forget-does-unheard = Geräte, die noch nichts davon wissen, führen dieses weiter in ihrer Liste.
forget-does-undestroyed = Geräte, die noch nichts davon wissen, machen mit der Gruppe weiter.
erase-group = Löschen, was hier noch ist
erase-new = Diese Gruppe löschen
erase-does-phones = Deine Handys zeigen sie nicht mehr.
erase-not-backup = Eine Sicherung, in der sie steht, bleibt, wie sie ist.
erase-title = „{ $group }“ auf diesem Gerät löschen?
erase-does-messages = Alle ihre Nachrichten auf diesem Gerät werden gelöscht und lassen sich nicht zurückholen.
erase-does-list = Die Gruppe verschwindet aus deiner Liste.
erase-not-others = Auf anderen Geräten ändert sich nichts.

## The relay

relay-title = Relay
relay-of-group = Relay dieser Gruppe
relay-fold-server = Adresse und Server
relay-fold-outside = Unterwegs
relay-fold-details = Ports und Speicher
relay-path-others = { $count ->
    [0] noch niemand sonst
    [one] ein anderer Computer
   *[other] { $count } andere Computer
}
relay-address = Adresse
relay-run = Ein Relay auf diesem Computer betreiben
relay-line-off = Relay hier: aus
relay-line-starting = Relay hier: startet …
relay-line-on = Relay hier: an
relay-line-failed = Relay hier: läuft nicht
relay-off-about = Ein Relay bewahrt Nachrichten auf, bis die anderen Geräte sie holen. Lesen kann es sie nicht. Solange es aus ist, warten die Gruppen, die kein anderes haben.
inbox-overdue-banner = Wartende Nachrichten werden noch abgeholt. Ein inzwischen entferntes Mitglied kann noch erhalten, was du jetzt sendest.
relay-off-banner = Das Relay auf diesem Computer ist aus. Nachrichten warten, bis es wieder an ist.
relay-on-about = Geräte erreichen es, solange dieser Computer an und im selben Netz ist. Eine Firewall muss die Ports { $receive } und { $push } hereinlassen, für kurze Codes meist auch 7703.
relay-waiting = Darin warten
relay-waiting-count = { $count ->
    [0] keine
    [one] eine Nachricht
   *[other] { $count } Nachrichten
}
relay-bytes = Belegter Platz
relay-waiting-for = Bestimmt für
relay-waiting-devices = { $count ->
    [one] ein Gerät
   *[other] { $count } Geräte
}
relay-devices = Verbundene Geräte
relay-port-receive = Port zum Empfangen
relay-port-push = Port zum Senden
relay-addresses = Zu erreichen unter
relay-interface = Adresse in Codes
relay-interface-automatic = Automatisch
relay-interface-option = { $address } ({ $name })
relay-interface-tunnel = Nur Geräte in diesem VPN können neue Codes verwenden.
outside-switch = Von außen erreichbar
outside-about = Bittet deinen Router, die beiden Ports des Relays weiterzuleiten, damit Mitglieder auch unterwegs verbunden bleiben. Sie erfahren deine öffentliche IP-Adresse. Für Handys gilt das nicht.
outside-relay-off = Die Ports werden weitergeleitet, solange das Relay an ist.
outside-asking = Der Router wird gefragt …
outside-on = Erreichbar unter { $host }
outside-name = Name oder Adresse von außen
    .about = Optional: ein DynDNS-Name, oder deine Adresse, wenn du die Ports selbst weiterleitest. Andere Ports stehen dahinter, etwa home.example:17700,17701.
    .told = Mitglieder versuchen unterwegs { $address }.
relay-no-address = Dieser Computer ist gerade in keinem Netz.
relay-first-expiry = Erste verfällt am
relay-change = Relay wechseln
    .why = Braucht nur dieser Computer eine andere Adresse?
relay-change-do = Dieses Relay benutzen
relay-changed = Die Gruppe benutzt jetzt ein anderes Relay.
relay-change-others = Das wechselt das Relay nur auf diesem Gerät; die anderen müssen selbst wechseln. Mit „Server hinzufügen“ zieht die ganze Gruppe auf einmal um.
relay-change-kept = Was hier wartet, geht über das neue Relay hinaus. Was schon auf dem alten liegt, bleibt dort, bis es abgeholt wird oder seine Zeit um ist.
relay-share = Adresse teilen
relay-share-title = Adresse des Relays
relay-share-about = Mit dieser Adresse kann niemand der Gruppe beitreten oder etwas lesen. Ist das Relay privat, braucht eine andere Gruppe außerdem ein Zugangstoken.
relay-copy = Adresse kopieren
relay-ports-edit = Ports ändern
relay-ports-about = Das Relay startet mit den neuen Ports neu und behält sie. Geräte, die die alten kennen, brauchen die neue Adresse.
relay-ports-invalid = Es müssen zwei verschiedene Zahlen von 1 bis 65535 sein.

stand-in = { $whom ->
    [none] Gruppe am Laufen halten, wenn der andere Computer aus ist
   *[other] Gruppe am Laufen halten, wenn { $name } aus ist
}
    .question = { $whom ->
        [none] Gruppe am Laufen halten, wenn der andere Computer aus ist?
       *[other] Gruppe am Laufen halten, wenn { $name } aus ist?
    }
    .about = Dafür läuft hier ein privates Relay, erreichbar in deinem Netz.
    .yes = Einschalten
    .no = Nein, danke
    .here = Diesen Computer als Relay der Gruppe benutzen
    .open = Dafür muss das Relay auf diesem Computer privat sein.
    .proxied = Nicht möglich, solange ein Proxy eingestellt ist.
relays-title = Relays dieser Gruppe
relays-this-computer = Dieser Computer
relays-connected = Verbunden
relays-preferred = Bevorzugt
relays-spare = Wird gerade nicht gebraucht
relays-retired = Stillgelegt, nur noch Reserve
relays-dropped = Wird nicht mehr benutzt
relays-needs-approval = Braucht deine Freigabe
relays-added-by = Von { $name } hinzugefügt
relays-old-members = { $count ->
    [one] { $names } braucht ein Update und benutzt bis dahin vielleicht nur das ursprüngliche Relay.
   *[other] { $names } brauchen ein Update und benutzen bis dahin vielleicht nur das ursprüngliche Relay.
}
relays-unannounced = { $count ->
    [one] { $names } hat keine Version gemeldet und ist vielleicht zu alt für mehrere Relays.
   *[other] { $names } haben keine Version gemeldet und sind vielleicht zu alt für mehrere Relays.
}
relays-add = Server hinzufügen
    .why = Ein Server, der immer läuft, bewahrt die Nachrichten der Gruppe auf, während alle ihre Computer aus sind.
    .about = Die ganze Gruppe bevorzugt dann diesen Server und behält ihre anderen Relays. Wer ihn betreibt, sieht die IP-Adressen der Geräte und wann sie online sind, kann aber keine Nachrichten lesen.
    .confirm = Für alle hinzufügen
    .done = Der Server wurde hinzugefügt.
relays-prefer = Bevorzugen
    .done = Die Gruppe bevorzugt jetzt { $name }.
relays-retire = Stilllegen
    .title = { $name } stilllegen?
    .does = Die ganze Gruppe wechselt zu ihren anderen Relays.
    .mind = Der Server bleibt 30 Tage in Reserve, damit ausgeschaltete Geräte nachziehen können. Lass ihn laufen, bis sie das getan haben.
    .done = { $name } wurde stillgelegt.
relays-approve = Freigeben
    .title = Mit { $name } verbinden?
    .does = Dieses Gerät benutzt dann das Relay unter { $address }. Die Adresse stammt von einem anderen Mitglied.
    .mind = Sealpost konnte nicht bestätigen, dass die Adresse öffentlich ist. Sie kann in ein privates Netz führen. Gib sie nur frei, wenn du sie kennst.
    .done = { $name } wurde freigegeben.
approval-offer = Das Relay auf { $name } ist nicht erreichbar. Es kann helfen, die Adressen freizugeben.
approval-review = Adressen ansehen
approval-decline = Nicht mehr fragen
approval-address = Dieses Gerät darf sich mit { $host } verbinden, Ports { $receive } und { $push }.
approval-mind = Sealpost hat diese Adressen nicht geprüft. Sie stammen von { $name } und können in ein privates Netz führen. Gib sie nur frei, wenn du diesem Computer vertraust.
diagnosis-running = Die ganze Gruppe wird getestet …
diagnosis-title = Die ganze Gruppe
diagnosis-reached = Erreicht von { $reached }
diagnosis-missed = Erreicht von { $reached }, aber nicht von { $missed }
diagnosis-unreached = Nicht erreicht
diagnosis-silent = { $count ->
    [one] { $names } hat nicht geantwortet. Das Gerät ist aus, hat eine ältere Version oder teilt kein Relay mit diesem Computer.
   *[other] { $names } haben nicht geantwortet. Die Geräte sind aus, haben eine ältere Version oder teilen kein Relay mit diesem Computer.
}
diagnosis-talking = Fällt { $off } aus, bleiben { $names } verbunden.
diagnosis-cut-off = Fällt { $off } aus, gibt es für { $names } keine Verbindung mehr.
diagnosis-maybe-cut-off = Fällt { $off } aus, gibt es für { $names } vielleicht keine Verbindung mehr.
relays-history-unknown = Ein Mitglied
relays-history-added = { $actor ->
    [me] Dieses Gerät hat den Server { $server } hinzugefügt
   *[other] { $by } hat den Server { $server } hinzugefügt
}
    .member = { $actor ->
        [me] Dieses Gerät betreibt jetzt ein Relay für diese Gruppe
       *[other] { $by } betreibt jetzt ein Relay für diese Gruppe
    }
relays-history-preferred = { $actor ->
    [me] Dieses Gerät hat { $server } zum bevorzugten Relay gemacht
   *[other] { $by } hat { $server } zum bevorzugten Relay gemacht
}
    .member = { $actor ->
        [me] Dieses Gerät hat das bevorzugte Relay geändert
       *[other] { $by } hat das bevorzugte Relay geändert
    }
relays-history-retired = { $actor ->
    [me] Dieses Gerät hat den Server { $server } stillgelegt
   *[other] { $by } hat den Server { $server } stillgelegt
}
    .member = { $actor ->
        [me] Dieses Gerät betreibt kein Relay mehr für diese Gruppe
       *[other] { $by } betreibt kein Relay mehr für diese Gruppe
    }

relay-line-full = Relay hier: voll
relay-full = Das Relay ist voll und nimmt keine neuen Nachrichten an. Gib Speicherplatz frei, oder widerrufe den Zugang einer Gruppe, die viel belegt.
relay-full-inboxes = { $count ->
    [one] Das Postfach eines Geräts ist voll. Neue Nachrichten warten bei ihren Absendern, bis es online ist.
   *[other] Die Postfächer von { $count } Geräten sind voll. Neue Nachrichten warten bei ihren Absendern, bis die Geräte online sind.
}

# Private Relays
token-label = Zugangstoken
token-have = Ich habe ein Zugangstoken
token-hint = Es beginnt mit spa1_. Geräte, die der Gruppe beitreten, brauchen es nicht.
token-needed = Dieses Relay ist privat. Bitte die Person, die es betreibt, um ein Zugangstoken.
token-enter = Zugangstoken eingeben
token-about = Ein privates Relay bedient nur Gruppen mit einem Zugangstoken. Du bekommst es von der Person, die das Relay betreibt.
token-use = Dieses Token benutzen
token-checking = Wird geprüft …
token-saved = Zugangstoken gespeichert.
access-title = Wer dieses Relay benutzen darf
access-private = Privat
access-open = Offen für alle
access-switch = Privates Relay
access-private-about = Nur deine Gruppen und die, die du zulässt, können es benutzen. Wer ihnen beitritt, muss nichts weiter tun.
access-open-about = Wer dieses Relay erreicht, kann es benutzen oder so füllen, dass deine Nachrichten nicht mehr durchkommen.
access-make-private = Auf privat umstellen …
access-private-title = Dieses Relay auf privat umstellen?
access-private-does = Deine Gruppen und Handys funktionieren weiter, und du kannst jederzeit andere Gruppen zulassen.
access-private-do = Auf privat umstellen
access-private-done = Das Relay ist jetzt privat.
access-keep = { $count ->
    [one] Ein anderes Gerät, das es in den letzten 30 Tagen benutzt hat, weiter zulassen
   *[other] { $count } andere Geräte, die es in den letzten 30 Tagen benutzt haben, weiter zulassen
}
access-keep-about = Sie stehen dann als „{ relay-kept-devices }“ in der Liste, und du kannst ihren Zugang später widerrufen.
access-keep-not = Sie bekommen über dieses Relay keine neuen Nachrichten, bis du ihre Gruppe zulässt.
access-open-title = Dieses Relay für alle öffnen?
access-open-does = Wer es erreicht, kann es ohne Zugangstoken benutzen und auch füllen.
access-open-not = Niemand kann darüber deine Nachrichten lesen oder deinen Gruppen beitreten.
access-open-do = Relay öffnen
access-loading = Wird geladen …
access-own = Deine Gruppen
access-own-none = Keine deiner Gruppen benutzt dieses Relay.
access-own-usage = { $devices ->
    [one] 1 Gerät
   *[other] { $devices } Geräte
} · { $bytes }
access-others = Andere Gruppen
access-others-none = Du hast keine anderen Gruppen zugelassen.
access-usage = { $devices } von { $devicesMax } Geräten · { $bytes } von { $bytesMax }
access-since = Zugelassen seit { $date }
access-unknown = { $count ->
    [one] Ein anderes Gerät hat es in den letzten 30 Tagen benutzt.
   *[other] { $count } andere Geräte haben es in den letzten 30 Tagen benutzt.
}
relay-kept-devices = Bisherige Geräte
allow-group = Weitere Gruppe zulassen
allow-about = Du bekommst ein Zugangstoken, mit dem eine andere Gruppe dieses Relay benutzen kann. In deine Gruppen kommt damit niemand.
allow-name = Für wen ist es?
allow-name-hint = Nur du siehst diesen Namen, zum Beispiel „Annas Familie“.
allow-create = Token erstellen
allow-created = Zugangstoken für { $name }
allow-once = Kopiere das Token jetzt: Es wird nicht noch einmal angezeigt. Wer es hat, kann dein Relay benutzen; gib es also vertraulich weiter.
allow-how = Gib beides der Person, die die Gruppe beginnt. Sie wählt „{ relay-choice-address }“ und gibt es ein. Eine bestehende Gruppe gibt es unter „Relay“ ein.
allow-copy = Token kopieren
allow-no-address = Die Adresse erscheint hier, sobald das Relay an und dieser Computer in einem Netz ist.
allow-done = Fertig
revoke = Widerrufen
revoke-of = Widerrufen: { $name }
revoke-title = Zugang für { $name } widerrufen?
revoke-does-token = Das Zugangstoken wird sofort ungültig.
revoke-does-devices = Solange das Relay privat ist, nimmt es für die Geräte dieser Gruppe keine neuen Nachrichten an.
revoke-not-group = Die Gruppe selbst bleibt bestehen und kann zu einem anderen Relay wechseln.
revoke-not-final = Du kannst sie mit einem neuen Token wieder zulassen.
revoked = Der Zugang für { $name } wurde widerrufen.

# Relays im lokalen Netz
network-title = Relays in diesem Netz
network-looking = Relays in diesem Netz werden gesucht …
network-quiet = In diesem Netz meldet sich nichts. Gastnetze lassen Geräte einander oft nicht hören; mit einer Adresse oder einem Code geht es trotzdem.
network-blocked = Relays in diesem Netz lassen sich nicht suchen: Dieser Computer ist in keinem Netz, oder die Suche ist unter „Dieses Netz“ ausgeschaltet. Mit einer Adresse oder einem Code geht es trotzdem.
network-about = Die Namen sind, was die Relays über sich sagen. Vergleiche den Schlüssel mit der Person, die das Relay betreibt.
network-card = Dieses Netz
network-announce = Das Relay in diesem Netz ankündigen
network-announce-about = Solange es läuft, sehen alle im Netz, dass es da ist, unter dem Namen dieses Geräts. Geräte, die es nutzen, finden es wieder, wenn dieser Computer eine andere Adresse bekommt.
network-announced = Es ist in diesem Netz angekündigt.
network-find = Relays in diesem Netz suchen
network-find-about = Ein Relay, das nicht antwortet, wird dort gesucht, wo es sich ankündigt, und muss dort seinen Schlüssel beweisen.
relay-found-at = Gefunden unter
relay-found-again = Das Relay war umgezogen und wurde unter { $host } wiedergefunden.

firewall-title = Wenn andere Geräte es nicht erreichen
firewall-about = Eine Firewall muss die TCP-Ports { $ports } und den UDP-Port { $mdns } aus dem lokalen Netz hereinlassen. Diese Befehle öffnen sie auch für andere Netze:
firewall-windows-unblock = Windows, falls die Firewall-Abfrage abgelehnt wurde
firewall-mac = Auf einem Mac erlaube eingehende Verbindungen für Sealpost in den Einstellungen, unter Netzwerk, Firewall. Prüfe auch, ob die Geräte im selben Netz sind, ob kein VPN dazwischen ist und ob das WLAN seine Geräte nicht voneinander trennt (Gastnetze tun das oft).
test-relay = Testen
test-running-all = Wird getestet …
test-step-clock = Die Uhr vergleichen
test-step-look-up = Namen nachschlagen
test-step-connect = Port zum Empfangen erreichen
test-step-push-port = Port zum Senden erreichen
test-step-protocol = Version prüfen
test-step-key = Schlüssel prüfen
test-step-push = Eine Nachricht abgeben
test-step-receive = Sie wieder abholen
test-step-own = Dieses Gerät selbst erreichen
test-step-web = Port für Handys erreichen
test-waiting = noch nicht
test-running = läuft …
test-ok = gut
test-failed = gescheitert
test-skipped = nicht getestet
test-took = { $result }, { $ms } ms
test-all-well = Mit diesem Relay ist alles in Ordnung.
test-proxied = Das Relay wurde über deinen Proxy erreicht.
test-websocket = Die eigenen Ports des Relays sind von hier nicht erreichbar, daher verwendet Sealpost Port 443.
test-private = Dieses Relay ist privat, deshalb entfällt die Testnachricht.
test-full-inboxes = Das Relay funktioniert, aber { $count ->
    [one] ein Postfach darauf ist voll.
   *[other] { $count } Postfächer darauf sind voll.
}
test-failed-at = Der Test endete bei „{ $step }“.
clock-apart-days = { $count ->
    [one] 1 Tag
   *[other] { $count } Tage
}
clock-apart-hours = { $count ->
    [one] 1 Stunde
   *[other] { $count } Stunden
}
clock-apart-minutes = { $count ->
    [one] 1 Minute
   *[other] { $count } Minuten
}
cause-copy = Befehl kopieren
cause-commands = Befehle fürs Terminal
cause-here = Auf diesem Computer
cause-at-relay = Auf dem Computer des Relays, { $system ->
    [linux] Linux
    [windows] Windows
    [macos] macOS
   *[other] ein anderes System
}
cause-no-network = Von diesem Computer führt kein Weg zum Relay
    .action = Schalte das WLAN ein oder steck das Kabel ein.
cause-name-unknown = Kein Netz kennt den Namen des Relays
    .action = Prüfe den Namen in der Adresse und die Verbindung dieses Computers.
cause-relay-off = Der Computer des Relays ist da, aber darauf läuft kein Relay
    .action = Starte das Relay dort. Läuft es schon, prüfe den Port in seiner Adresse und ob eine Firewall ihn dort sperrt.
cause-wrong-port = { $door ->
    [push] Der Port zum Senden ist nicht der des Relays; sein anderer ist es
    [web] Der Port für Handys ist nicht der des Relays
   *[receive] Der Port zum Empfangen ist nicht der des Relays; sein anderer ist es
}
    .action = Vergleiche beide Ports mit der Adresse, die das Relay anzeigt.
cause-other-program = { $program ->
    [http] Dort antwortet ein Webserver, kein Relay
    [tls] Dort antwortet ein Programm, das TLS spricht, kein Relay
    [ssh] Dort antwortet eine Secure Shell, kein Relay
    [silent] Dort nimmt etwas die Verbindung an und sagt nichts
    [closes] Dort nimmt etwas die Verbindung an und beendet sie: ein anderes Programm, oder ein Relay, das keine weitere halten darf
   *[other] Dort antwortet ein anderes Programm, kein Relay
}
    .action = Prüfe Name und Port in der Adresse. Stimmen sie, beende das andere Programm oder gib dem Relay einen anderen Port.
cause-firewall = { $door ->
    [push] Eine Firewall hält den Port des Relays zum Senden geschlossen
    [web] Eine Firewall hält den Port des Relays für Handys geschlossen
   *[receive] Eine Firewall hält den Port des Relays zum Empfangen geschlossen
}
    .action = Öffne die Ports des Relays auf seinem Computer.
cause-firewall-here = Dieser Computer lässt Sealpost nicht hinaus
    .action = Erlaube in der Firewall dieses Computers ausgehende Verbindungen für Sealpost. Auf einem Mac schalte Sealpost in den Systemeinstellungen ein, unter Datenschutz & Sicherheit, Lokales Netzwerk.
cause-client-isolation = Der Computer des Relays ist in diesem Netz nicht zu erreichen
    .action = Er ist aus oder schläft, oder das Netz trennt seine Geräte voneinander, wie Gastnetze es tun. Weck ihn, benutze auf beiden ein anderes Netz oder schalte „Client Isolation“ im Router aus.
cause-no-answer-near = Der Computer des Relays ist in diesem Netz und antwortet nicht
    .action = Er ist aus oder schläft, eine Firewall auf ihm verwirft, was kommt, oder das Netz trennt seine Geräte voneinander. Weck ihn, öffne die Ports des Relays auf ihm und benutze kein Gastnetz.
cause-vpn = Ein VPN nimmt, was für das Relay bestimmt ist
    .action = Schalte das VPN aus oder erlaube in seinen Einstellungen das lokale Netz.
cause-behind-vpn = Der Computer des Relays, zu dem von hier ein VPN führt, antwortet nicht
    .action = Er ist aus, oder er ist nicht in dem Netz hinter dem VPN. Sieh nach, ob er an ist; steht er in der Nähe, schalte das VPN aus.
cause-no-answer = Der Computer des Relays antwortet nicht
    .action = Er ist aus oder in einem anderen Netz, oder sein Router lässt die Ports des Relays nicht herein.
cause-key-changed = Dort antwortet ein anderes Relay; es hat nichts bekommen
    .action = Wer das Relay betreibt, kennt seine aktuelle Adresse.
cause-address-taken = Die letzte bekannte Adresse des Relays gehört jetzt einem anderen Computer oder Benutzer
    .action = Prüfe, ob Sealpost auf dem Computer des Relays geöffnet ist. Dieses Gerät sucht weiter danach.
cause-not-started = Das Relay dieses Computers konnte nicht starten
    .action = Der Grund steht im Bereich „Relay“.
cause-missed = Einige Mitglieder erreichen das Relay dieses Computers nicht
    .action = Teste das Relay auf ihren Computern. Hat dieser eine Firewall, öffne darin die Ports des Relays.
cause-needs-approval = Dieses Gerät hat nicht alle Adressen des Relays versucht
    .action = Gib sie in der Liste der Relays frei.
cause-not-found = Das Relay wurde nicht gefunden und hat keine Adresse genannt
    .action = Prüfe, ob Sealpost auf seinem Computer geöffnet und aktuell ist.
cause-clock-off = { $of ->
    [here] Die Uhr dieses Computers geht { $span } { $side ->
        [behind] nach
       *[ahead] vor
    }
   *[either] Die Uhr dieses Computers geht gegenüber der des Relays { $span } { $side ->
        [behind] nach
       *[ahead] vor
    }
}
    .action = Stelle die Uhr, die falsch geht, und schalte die automatische Uhrzeit ein. Nachrichten, die älter als 60 Tage scheinen, werden nicht angenommen.
cause-version = Das Relay spricht eine andere Version
    .action = Aktualisiere das ältere von beiden: Sealpost hier oder das Relay.
cause-relay-full = Das Relay ist voll
    .action = Wer es betreibt, muss Platz schaffen. Was hier geschrieben wird, wartet bis dahin.
cause-relay-busy = Das Relay nimmt gerade niemanden an
    .action = Warte eine Minute; es wird von selbst wieder versucht.
cause-relay-fault = Das Relay nahm eine Nachricht und gab sie nicht heraus
    .action = Teste noch einmal. Bleibt es so, steht der Grund im Protokoll des Relays.
cause-cut-off = Die Verbindung brach unterwegs ab
    .action = Teste noch einmal. Bleibt es so, trennt etwas zwischen beiden die Verbindungen.
cause-shared-address = Die Adresse des Relays liegt hinter Carrier-grade NAT oder in einem Tailscale-Netz
    .action = Schalte Tailscale auf beiden Computern ein, wenn du es verwendest. Sonst braucht das Relay eine öffentliche IPv4-Adresse vom Anbieter, ein VPN oder einen Server.
cause-web-door-off = Der Zugang des Relays für Handys ist nicht offen
    .action = Starte das Relay mit seinem Port für Handys. Nachrichten betrifft das nicht.
cause-certificate = Dem Zertifikat des Zugangs für Handys wird nicht vertraut
    .action = Wer das Relay betreibt, muss es erneuern. Prüfe auch die Uhr dieses Computers.
relay-test-failed = Dieser Schritt ist nicht gelungen
    .action = Prüfe die Adresse und versuche es gleich noch einmal.
relay-test-name-not-found = Kein Netz kennt diesen Namen
    .action = Prüfe den Namen in der Adresse und die Verbindung dieses Computers.
relay-test-refused = Dort nimmt niemand etwas an
    .action = Starte das Relay, oder prüfe den Port in seiner Adresse.
relay-test-no-answer = Es kam keine Antwort
    .action = Es ist aus, in einem anderen Netz, oder eine Firewall ist dazwischen.
relay-test-something-else = Was dort antwortet, ist kein Relay
    .action = Prüfe den Port; dort lauscht ein anderes Programm.
relay-test-wrong-key = Dort antwortet ein anderes Relay; es hat nichts bekommen
    .action = Frag die Person, die das Relay betreibt, nach seiner aktuellen Adresse.
relay-test-unavailable = Das Relay kann gerade niemanden bedienen
    .action = Die Person, die es betreibt, sieht den Grund, oft eine volle Platte.
relay-test-lost = Die Verbindung brach ab
    .action = Versuche es noch einmal; bleibt es so, trennt etwas dazwischen die Verbindungen.
relay-test-relay-version-unsupported = Das Relay spricht eine andere Version
    .action = Aktualisiere, was älter ist: Sealpost hier oder das Relay.
relay-test-refused-too-large = Das Relay nimmt nur kleinere Nachrichten
    .action = Seine Grenze ist niedriger gestellt als üblich; lange Nachrichten scheitern dort.
relay-test-refused-malformed = Das Relay konnte nicht lesen, was es bekam
    .action = Aktualisiere Sealpost und das Relay.
relay-test-refused-inbox-full = Das Relay hält für diesen Test so viel, wie es darf
    .action = Versuche es später noch einmal.
relay-test-refused-rate-limited = Das Relay bittet um eine Pause
    .action = Versuche es in einer Minute noch einmal.
relay-test-refused-unavailable = Das Relay kann gerade nichts annehmen
    .action = Die Person, die es betreibt, sieht den Grund, oft eine volle Platte.
relay-test-refused-internal-error = Das Relay hat selbst einen Fehler
    .action = Die Person, die es betreibt, sieht den Grund in seinem Protokoll.
relay-test-not-delivered = Das Relay nahm eine Nachricht und gab sie nicht heraus
    .action = Prüfe, ob seine beiden Ports zum selben Relay führen.
relay-test-clock-off = Die Uhren gehen verschieden
    .action = Prüfe die Uhren beider Computer.
relay-test-certificate = Dem Zertifikat wird nicht vertraut
    .action = Wer das Relay betreibt, muss es erneuern.

## Phones

phones-title = Handys
phones-open-count = Handys, { $count ->
    [one] nach 1 ist zu sehen
   *[other] nach { $count } ist zu sehen
}
phones-list = Die gekoppelten Handys
phones-none = Noch kein Handy
phones-none-about = Ein Handy braucht keine App. Scanne mit seiner Kamera einen QR-Code. Dann liest und schreibst du in seinem Browser, über diesen Computer.
phone-pair = Handy hinzufügen
phone-pair-again = Neu koppeln
phone-page = Auf einem Handy öffnen
    .about = Scanne das mit einem gekoppelten Handy, um zu seinen Nachrichten zurückzukommen. Der Code öffnet nur die Seite, koppelt niemanden und gilt, solange diese Adresse bleibt.
    .for = Für { $names }
    .label = QR-Code, der die Seite öffnet
    .unpaired = Es hat keine Seite zum Öffnen. Kopple es neu.
    .icon = Wenn du ein Symbol auf dem Home-Bildschirm eines iPhones gekoppelt hast, öffne stattdessen dieses Symbol.
phone-which = Welches Handy ist das?
    .new = Ein neues Handy
    .known = Dasselbe wie „{ $name }“ ({ $contact })
    .about = Wenn es schon einmal gekoppelt war, wähle es hier, damit es Namen und Einstellungen behält.
    .again = Es behält Namen, Gruppen, Berechtigungen und ntfy-Thema von { $name }; dessen bisherige Kopplung endet.
clipboard-asks-again = Die Nachrichten eines Handys werden nicht mehr in die Zwischenablage kopiert, weil sein Name auf mehrere Handys passen kann. Welches hast du gemeint?
    .choose = In den Einstellungen wählen
    .none = Keines
phone-pair-without-https = Ohne HTTPS koppeln
phones-relay-off = Handys kommen über das Relay auf diesem Computer herein, und das ist aus.
phones-relay-failed = Handys kommen über das Relay auf diesem Computer herein, und das kann nicht laufen.
phones-start-relay = Relay einschalten
phones-no-network = Dieser Computer ist in keinem Netz, in dem ein Handy ihn erreichen könnte. Verbinde beide mit demselben WLAN.
phones-on = Handys hereinlassen
phones-on-about = Solange das Relay läuft, erreichen Handys dieses Netzes den Computer an Port { $port }. Eine Firewall muss ihn hereinlassen.
phones-off-about = Aus: Kein Handy erreicht diesen Computer, und ihre Nachrichten warten. Ein Handy, das einen Server verwendet, hält das nicht auf: Trenne es.
phones-anew = Mit den Handys neu beginnen
phones-anew-title = Mit den Handys neu beginnen?
phones-anew-does-pair = Alle Handys werden entkoppelt. Jedes lässt sich gleich wieder koppeln.
phones-anew-does-drop = Was auf einem Handy geschrieben wurde und seine Gruppe noch nicht erreicht hat, wird nicht weitergegeben.
phones-anew-not-groups = Deine Gruppen und ihre Nachrichten bleiben, wie sie sind.
phones-new-port = Anderen Port benutzen
phones-new-port-title = Für Handys einen anderen Port benutzen?
phones-new-port-does-move = Handys erreichen diesen Computer ab jetzt an einem anderen Port.
phones-new-port-does-pair = Jedes Handy muss neu gekoppelt werden: Für seinen Browser ist ein anderer Port eine andere Seite, in der nichts steht.
phones-new-port-does-forward = Dein vorgeschalteter HTTPS-Dienst muss an den neuen Port weiterleiten. Handys ohne HTTPS müssen neu gekoppelt werden.
phones-new-port-not-groups = Deine Gruppen und die eigenen Ports des Relays bleiben, wie sie sind.
phones-https = HTTPS-Adresse für Handys
phones-https-about = Optional. Ein vorgeschalteter Dienst wie Caddy oder Tailscale muss diese Adresse an Port { $port } dieses Computers weiterleiten. Sie wird geprüft, wenn du ein Handy hinzufügst.
phones-https-about-no-port = Optional. Ein vorgeschalteter Dienst wie Caddy oder Tailscale muss diese Adresse an diesen Computer weiterleiten. Speichere sie, um den Port zu sehen.
phones-https-waiting = Vielleicht ist das Zertifikat des vorgeschalteten Dienstes noch unterwegs. Das kann eine Minute dauern…
phones-https-change = Adresse ändern
phones-https-change-title = HTTPS-Adresse ändern?
phones-https-remove-title = HTTPS-Adresse entfernen?
phones-https-does-pair = { $count ->
    [one] 1 Handy verwendet die bisherige Adresse und muss neu gekoppelt werden.
   *[other] { $count } Handys verwenden die bisherige Adresse und müssen neu gekoppelt werden.
}
phones-setting-remove = Entfernen
phones-push-services = Push-Dienste
phones-push-services-label = Erlaubte Dienste, einer pro Zeile
phones-push-services-about = Der Browser eines Handys wählt seinen Push-Dienst selbst. Dieser Computer kontaktiert nur die hier genannten.
phones-push-services-default = Standard wiederherstellen

phone-unnamed = Ein Handy
phone-pairing-title = Scanne das mit der Kamera des Handys
phone-network = Kopple nur in einem Netz, dem du vertraust.
phone-network-about = Das Handy lädt seine Seite unverschlüsselt (http). Wer dieses Netz manipulieren kann, könnte sie austauschen und mitlesen.
phone-how = Das Handy braucht keine App, muss aber in diesem Netz sein. Öffne den Link, den seine Kamera zeigt, nicht in einem privaten Tab.
phone-how-server = Das Handy braucht keine App und funktioniert in jedem Netz. Öffne den Link, den seine Kamera zeigt.
phone-how-https = Das Handy braucht keine App und funktioniert überall, wo es deine HTTPS-Adresse erreicht. Öffne den Link, den seine Kamera zeigt.
phone-route = Das Handy verwendet
phone-route-address = Adresse dieses Computers
phone-route-name = Sein Name (auch bei neuer Adresse)
phone-route-server = { $host } (von überall)
phone-route-https = { $host } (deine HTTPS-Adresse)
phone-name-caution = Der Name funktioniert auch mit einer neuen Adresse, ist aber weniger sicher.
phone-name-caution-about = In jedem Netz, in dem das Handy diese Seite öffnet, kann ein Gerät, das auf den Namen antwortet, den Schlüssel der Seite nehmen und mitlesen. Außerdem lädt die Seite unverschlüsselt (http).
phone-server-caution = Kopple nur über einen Server, dem du vertraust.
phone-server-caution-about = { $host } liefert die Seite aus. Wer ihn betreibt, könnte sie ersetzen und lesen, was das Handy sieht. Zunächst sieht das Handy nur die Gruppen auf diesem Server.
phone-through-server = Verbindet sich über { $host }
phone-code-used = Dieser Code ist benutzt
phone-contacted = Ein Handy hat den Code benutzt. Gleich kommen die Ziffern …
phone-compare = Zeigt { $name } dieselben sechs Ziffern?
phone-compare-why = Weichen sie ab oder zeigt keines deiner Handys welche, hat jemand anderes den Code benutzt.
phone-digits-spoken = Vergleiche die Ziffern mit denen auf { $name }: { $digits }
phone-finishing-title = { $name } wird gekoppelt
phone-finishing = Warten auf das Handy …
phone-finishing-about = Lass die Seite dort offen. Vielleicht muss auch auf dem Handy noch bestätigt werden, dass die Ziffern gleich sind.

phone-closed-paired = Das Handy ist gekoppelt
    .about = Es sieht die Gruppen, die du ausgewählt hast.
phone-closed-expired = Die fünf Minuten des Codes sind um
    .about = Kein Handy wurde gekoppelt. Kopple es, wenn du es zur Hand hast.
phone-closed-cancelled = Der Code ist geschlossen
    .about = Mit ihm wurde kein Handy gekoppelt.
phone-closed-declined = Das Handy wurde abgewiesen
    .about = Die Ziffern wichen ab, also wurde es nicht hereingelassen. War es deines, kopple es noch einmal. Weichen sie wieder ab, mischt sich jemand in dieses Netz ein: Nimm ein anderes.
phone-closed-two-devices = Zwei Geräte haben diesen Code benutzt
    .about = Keines wurde hereingelassen. Zeig den nächsten Code nur deinem Handy.
phone-closed-mismatch = Was das Handy geschickt hat, passt nicht zusammen
    .about = Es wurde nicht hereingelassen. Kopple noch einmal; geschieht es wieder, mischt sich vielleicht jemand in dieses Netz ein.
phone-closed-failed = Die Kopplung ließ sich nicht festhalten
    .about = Kein Handy wurde gekoppelt. Sieh nach dem Relay auf diesem Computer und kopple dann noch einmal.
phone-closed-phone-gave-up = Die Kopplung wurde auf dem Handy beendet
    .about = Kein Handy wurde gekoppelt. Kopple es noch einmal, wenn du magst.
phone-closed-door-closed = Handys können sich nicht mehr verbinden
    .about = Das Relay oder „Handys hereinlassen“ wurde inzwischen ausgeschaltet, also führt der Code nirgendwohin.
phone-closed-address-changed = Dieser Computer hat jetzt eine andere Adresse
    .about = Der Code nannte die vorige, also führt er nirgendwohin. Kopple noch einmal, dann gibt es einen neuen.

phone-contact = zuletzt gehört { $ago }
phone-contact-none = noch nichts gehört
phone-waiting = { $count ->
    [one] 1 Sache wartet darauf
   *[other] { $count } Sachen warten darauf
}
phone-unconfirmed = Das Relay hatte verloren, was es für dieses Handy aufbewahrte, und seit dem { $date } kam nichts mehr vom Handy. Vielleicht wurde es dort getrennt. Öffne die Seite; will sie gekoppelt werden, kopple neu.
phone-never-came = Das Koppeln wurde auf diesem Computer unterbrochen, und vom Handy kam nichts. Kommt auch in den nächsten zehn Minuten nichts, verschwindet dieser Eintrag von selbst. Will die Seite des Handys gekoppelt werden, kopple neu.
phone-lost = Das Relay bewahrt für dieses Handy nichts mehr auf. Kopple es neu oder trenne es.
phone-unpaired-there = Es wurde auf dem Handy getrennt oder stammt aus einer Sicherung. Kopple es neu, um es zu benutzen.
phone-broken = Die Verbindung zu diesem Handy ist beendet, weil etwas nicht zusammenpasste. Kopple es neu.
phone-address-gone = Gekoppelt wurde es an { $address }, und dort ist dieser Computer nicht mehr. Für den Browser des Handys ist eine andere Adresse eine andere Seite, in der nichts steht: Kopple es neu oder gib diesem Computer seine alte Adresse zurück.
phone-name-gone = Es wurde mit dem Namen dieses Computers gekoppelt, der gerade nicht angekündigt wird. Schalte beim Relay unter „{ network-card }“ die Option „Das Relay in diesem Netz ankündigen“ ein.
phone-server-unreachable = Der Server für dieses Handy ist nicht erreichbar
    .why = Er ist aus, oder dieser Computer ist offline. Nachrichten warten auf beiden Seiten.
    .action = Sealpost versucht es weiter.
phone-behind = Vieles, was es geschrieben hat, wartet noch darauf, übernommen zu werden
    .why = Diese App ist noch nicht durch und holt so lange nichts mehr ab. Der Rest wartet auf dem Relay; nichts geht verloren.
    .action = Lass Sealpost offen. Bleibt es so, starte es neu.
phone-full = Es hat lange nichts abgeholt
    .why = Das Relay nimmt nichts mehr dafür an, also wartet hier, was neu ist. Nichts geht verloren.
    .action = Öffne die Seite auf dem Handy. Was wartet, geht dann von selbst hinaus.
phone-misbehaves = Was das Relay antwortet, ergibt keinen Sinn
    .why = Es ist fehlerhaft, oder etwas anderes antwortet an seiner Stelle. Was neu ist, wartet hier.
    .action = Schalte das Relay aus und wieder ein.
phone-misconfigured = Das Relay kennt die Adresse nicht, die diese App benutzt
    .why = Es nimmt nur Anfragen für die Namen an, die ihm genannt wurden. Was neu ist, wartet hier.
    .action = Schalte „Handys hereinlassen“ aus und wieder ein. Hilft das nicht, starte Sealpost neu.
phone-newer = Die Seite auf dem Handy ist neuer als diese App
    .why = Einiges, was es geschrieben hat, hat eine Form, die diese App nicht kennt, und wurde ausgelassen.
    .action = Aktualisiere Sealpost und schreib auf dem Handy noch einmal, was fehlt.
phone-refused = Das Relay lehnt ab, was diese App für dieses Handy verlangt
    .why = Beide haben verschiedene Versionen, oder eines ist fehlerhaft. Was neu ist, wartet hier.
    .action = Schalte das Relay aus und wieder ein. Hilft das nicht, kopple das Handy neu.
phone-storage = Dieser Computer kann nicht festhalten, was über diese Verbindung geht
    .why = Seine Platte ist voll oder lässt sich nicht beschreiben. Was das Handy geschrieben hat, wartet auf dem Relay; nichts geht verloren.
    .action = Schaff Platz auf der Platte.
phone-wrong-token = Etwas anderes hat auf dem Relay das Fach dieses Handys
    .why = Das Relay sagt, dass das Fach jemand anderem gehört. Das geschieht nicht durch Zufall: Seine Daten wurden verändert oder sind nicht seine eigenen. In keine Richtung geht mehr etwas.
    .action = Kopple das Handy neu, in einem Netz, dem du traust.
phone-passed-over = { $count ->
    [one] Etwas, das über diese Verbindung kam, war nicht zu lesen und wurde ausgelassen
   *[other] { $count } Dinge, die über diese Verbindung kamen, waren nicht zu lesen und wurden ausgelassen
}
    .why = Zuletzt am { $date }. So etwas wurde unterwegs beschädigt oder kam nicht vom Handy: Das kann jeder auslösen, der die Daten des Relays verändern kann. Was zu lesen ist, kommt trotzdem an.
    .action = Fehlt hier etwas, das du auf dem Handy geschrieben hast, schreib es noch einmal. Hält es an, kopple das Handy neu, in einem Netz, dem du traust.
phone-understood = Verstanden
phone-rename = { $name } umbenennen
phone-name = Name des Handys
phone-name-hint = Alle in einer Gruppe lesen ihn neben dem, was du auf diesem Handy schreibst.
phone-sees = { $count ->
    [0] Es sieht keine Gruppe
    [one] Es sieht eine Gruppe
   *[other] Es sieht { $count } Gruppen
}
phone-sees-title = Was { $name } sieht
phone-will-see = { $count ->
    [0] Das Handy wird keine Gruppe sehen
    [one] Das Handy wird 1 Gruppe sehen
   *[other] Das Handy wird { $count } Gruppen sehen
}
phone-sees-newcomer = Was das Handy sehen wird
phone-sees-later = Auch Gruppen, die später kommen
phone-sees-about = Wählst du eine Gruppe ab, vergisst das Handy sie bei der nächsten Verbindung.
phone-sees-before = Das Handy zeigt sie, sobald dieser Computer darin ist.
phone-sees-no-groups = Es gibt noch keine Gruppe.
phone-unpair = Trennen
phone-dismiss = Von der Liste nehmen
phone-unpair-title = { $name } trennen?
phone-unpair-does-key = Sein Schlüssel auf diesem Computer wird gelöscht, ebenso sein Fach auf dem Relay mit allem darin.
phone-unpair-does-page = Seine Seite vergisst die Gruppen, sobald sie offen ist und diesen Computer erreicht.
phone-unpair-does-waiting = Was darauf geschrieben wurde und hier nicht angekommen ist, geht verloren.
phone-unpair-not-messages = Die Nachrichten in deinen Gruppen bleiben, auch die auf ihm geschriebenen.
phone-unpair-not-seen = Was darauf gesehen wurde, lässt sich nicht zurückholen. Bis seine Seite diesen Computer wieder erreicht, zeigt sie, was sie hatte.
phone-unpaired-spoken = { $name } ist getrennt
phone-https-adds = HTTPS (unter „Handys“) bringt Benachrichtigungen, Teilen und Offline-Lesen.
phone-https-caution = Verwende nur eine Adresse, die du kontrollierst.
phone-https-caution-about = Wer { $host } oder den vorgeschalteten Dienst kontrolliert, könnte die Seite austauschen und mitlesen, was das Handy sieht.
phone-notify-on = Benachrichtigungen sind an
phone-notify-off = Benachrichtigungen sind aus
phone-notify-failing = Benachrichtigungen sind gestört
phone-notify-gone = Der Push-Dienst hat das Abonnement dieses Handys beendet. Öffne die Seite auf dem Handy und prüfe, ob Benachrichtigungen an sind.
phone-notify-not-allowed = Der Push-Dienst dieses Handys ist nicht erlaubt. Ein Test zeigt seinen Namen. Wenn du ihm vertraust, trage ihn unten unter „Push-Dienste“ ein.
phone-notify-rate-limited = Der Dienst hat diesen Computer um eine Pause gebeten. Die Benachrichtigungen gehen von selbst weiter.
phone-notify-unreachable = Der Dienst war bei der letzten Benachrichtigung nicht erreichbar. Prüfe Verbindung und Proxy dieses Computers.
phone-notify-refused = Die letzte Benachrichtigung ist fehlgeschlagen. Schalte Benachrichtigungen auf dem Handy aus und wieder ein, oder prüfe das ntfy-Thema.
phone-notify-push-answer = Der Push-Dienst hat mit Status { $answer } geantwortet.
phone-notify-ntfy-answer = Der ntfy-Server hat mit Status { $answer } geantwortet.
phone-notify-test = Test senden
phone-notify-testing = Test läuft…
phone-notify-accepted = Der Dienst hat ihn angenommen. Sieh auf dem Handy nach.
phone-push-on = Der Browser des Handys zeigt sie an. Ihren Inhalt wählst du auf seiner Seite unter „Dieses Handy“.
phone-push-off = Schalte sie auf seiner Seite unter „Dieses Handy“ ein, oder verwende die ntfy-App.
phone-push-needs-https = Ohne HTTPS kann der Browser des Handys keine Benachrichtigungen zeigen, die ntfy-App aber schon.
phone-ntfy = ntfy-Thema (optional)
phone-ntfy-about = Abonniere dieses Thema in der ntfy-App. Es erhält nur „Neue Nachricht“ und die Adresse der Seite. Wer es errät, kann es lesen und hineinschreiben. Nimm deshalb ein zufälliges.
phone-ntfy-suggest = Zufälliges Thema erzeugen

## Keychain and passphrase

locked-title = Sealpost ist gesperrt
locked-about = Seine Gruppen sind zu, bis es entsperrt wird. Was für dieses Gerät bestimmt ist, wartet so lange auf dem Relay.
locked-unlock = Entsperren
keychain-missing = Auf diesem Computer gibt es keinen Schlüsselbund
    .why = Sealpost bewahrt seine Schlüssel im Schlüsselbund des Systems auf, und hier antwortet keiner.
    .action = Starte den Dienst dafür (unter Linux GNOME Keyring oder KWallet). Sealpost macht dann von selbst weiter.
keychain-locked = Der Schlüsselbund ist gesperrt
    .why = Die Schlüssel von Sealpost sind darin, und er hat sich nicht geöffnet.
    .action = Entsperre ihn mit seinem Passwort, meist dem der Anmeldung. Sealpost macht dann von selbst weiter.
keychain-dismissed = Die Passwortabfrage des Schlüsselbunds wurde geschlossen
    .why = Ohne den Schlüsselbund kommt Sealpost nicht an seine Schlüssel.
    .action = Versuche es noch einmal und gib das Passwort ein.
keychain-trying = Der Schlüsselbund wird gefragt …
keychain-still = Um { $time } noch einmal versucht: immer noch dasselbe.
keychain-use-passphrase = Stattdessen eine Passphrase benutzen
keychain-data-safe = Deine Gruppen und Nachrichten sind unberührt und bleiben zu, bis die Schlüssel wieder da sind.
passphrase-title = Sealpost entsperren
passphrase-about = Die Schlüssel dieses Profils liegen in einer Datei, die mit deiner Passphrase geschützt ist.
passphrase-lost = Passphrase vergessen oder Datei beschädigt?
passphrase-lost-about = Dieses Profil öffnet sich nur mit seiner Passphrase und seiner Schlüsseldatei. Fehlt eines davon, beende Sealpost, benenne den Ordner des Profils um und starte Sealpost wieder: Dann kannst du eine Sicherung einspielen oder neu beginnen.
passphrase-label = Passphrase
passphrase-again = Noch einmal dieselbe Passphrase
passphrase-show = Zeigen, was ich tippe
passphrase-differs = Die beiden sind noch nicht gleich.
passphrase-strength-short = Noch zu kurz.
passphrase-strength-weak = Leicht zu erraten. Besser sind mehrere Wörter, die nicht zusammengehören.
passphrase-strength-fair = Brauchbar. Mit einem Wort mehr ist sie gut.
passphrase-strength-good = Gut.
passphrase-unlock = Entsperren
passphrase-choose = Diese Passphrase benutzen
passphrase-choose-title = Die Schlüssel in einer geschützten Datei aufbewahren
passphrase-choose-about = Du tippst diese Passphrase bei jedem Start von Sealpost. Niemand kann sie dir zurückholen: Ist sie vergessen, bleibt zu, was hier gespeichert ist.
passphrase-busy = Einen Moment …
passphrase-current = Die bisherige Passphrase
passphrase-new = Die neue Passphrase
passphrase-change = Passphrase ändern
passphrase-changed = Die Schlüssel liegen jetzt unter der neuen Passphrase.
passphrase-remove = Zurück zum Schlüsselbund
passphrase-remove-about = Die Schlüssel ziehen in den Schlüsselbund dieses Systems um, und die Datei unter der Passphrase wird gelöscht. Die Passphrase wird nicht mehr verlangt.
passphrase-removed = Die Schlüssel liegen jetzt im Schlüsselbund.

## Search

search-title = Suchen
search-label = Wörter, Namen, Teile von Wörtern
search-begin = Wonach suchst du?
search-about = Durchsucht die Nachrichten und Dateinamen aller Gruppen auf diesem Gerät und die Namen der Gruppen. Nichts verlässt diesen Computer.
search-busy = Wird gesucht …
search-nothing = Nichts gefunden zu „{ $text }“
search-nothing-about = Versuche es mit weniger Buchstaben. Nachrichten aus der Zeit, bevor dieses Gerät einer Gruppe beitrat, sind nicht hier.
search-found = { $count ->
    [one] Eine Nachricht gefunden
   *[other] { $count } Nachrichten gefunden
}

## The list of delivery issues

issues-title = Zustellprobleme
issues-open-count = { $count ->
    [one] Zustellprobleme: eines
   *[other] Zustellprobleme: { $count }
}
issues-count = { $count ->
    [one] ein Zustellproblem
   *[other] { $count } Zustellprobleme
}
issues-in-group = { $count ->
    [one] In dieser Gruppe gibt es ein Zustellproblem.
   *[other] In dieser Gruppe gibt es { $count } Zustellprobleme.
}
issues-look = Ansehen
issues-loading = Die Liste wird gelesen …
issues-none = Keine Zustellprobleme
issues-none-about = Soweit dieses Gerät weiß, ging unterwegs nichts schief. Geschieht es doch, steht es hier, mit dem Grund.
issues-about = Alles, was unterwegs schiefging, das Neueste zuerst. Ein Eintrag bleibt, bis du ihn abhakst. Betrifft er ein Gerät, endet er auch mit seiner Ursache.
issues-label = { $what }, in { $group }
issues-dismiss = Abhaken
issues-dismissed = Abgehakt.
issues-version = Welche Version ist das?
issues-show = Nachricht zeigen

## Settings

settings-title = Einstellungen
receipts-label = Bestätigungen senden
receipts-online = Unabhängig davon können Mitglieder erkennen, wann dieses Gerät online ist.
receipts-off = Aus
    .about = Andere sehen nicht, ob ihre Nachrichten hier ankommen. Ältere Versionen von Sealpost können dann keine erneut senden, die das Relay verliert.
receipts-delivery = Bei Zustellung
    .about = Der Absender erfährt, dass eine Nachricht hier angekommen ist, aber nicht, ob du sie gelesen hast.
receipts-read = Bei Zustellung und beim Lesen
    .about = Der Absender erfährt, dass eine Nachricht hier angekommen ist und wann du sie gelesen hast.
settings-notifications = Benachrichtigungen
notify-label = Kommt eine Nachricht an, zeigt die Benachrichtigung
notify-nothing = Nur, dass es etwas Neues gibt
    .about = Weder Absender noch Text.
notify-who = Den Absender
    .about = Den Namen und die Gruppe, nicht den Text.
notify-text = Absender und Text
    .about = Wer diesen Bildschirm sieht, kann es lesen, und manche Systeme bewahren es auf.
mute-hour = Eine Stunde still
mute-tomorrow = Still bis morgen
muted-until = Still bis { $when }
unmute = Stille beenden
settings-start = Start
start-at-login = Beim Anmelden starten
start-hidden = Ohne Fenster starten
start-hidden-tray = Es wartet dann im Infobereich.
start-hidden-no-tray = Auf dieser Oberfläche zeigt kein Infobereich das Symbol von Sealpost; darum läuft Sealpost im Hintergrund. Starte Sealpost erneut, um das Fenster zu öffnen.
start-relay = Das Relay mit Sealpost starten
settings-look = Aussehen und Sprache
theme-label = Farben
theme-light = Hell
theme-dark = Dunkel
zoom-label = Größe von Text und Bedienelementen
zoom-percent = { $percent } %
language-label = Sprache
settings-proxy = Proxy
settings-clipboard = Zwischenablage
clipboard-group = Zwischenablage senden an
    .about = Für das Tastenkürzel unten und für den Befehl „sealpost-app --send-clipboard“.
clipboard-group-only = Meine einzige Gruppe
clipboard-group-ask = Jedes Mal fragen
clipboard-shortcut = Tastenkürzel in jedem Programm
    .set = Kürzel festlegen …
    .press = Drücke etwa Strg+Alt+C
    .remove = Entfernen
clipboard-senders = Neue Nachrichten kopieren von
    .about = Ein neuer Text oder ein neues Bild des Geräts ersetzt diese Zwischenablage, mit einer Benachrichtigung. Wähle nur Geräte, denen du anvertraust, was du einfügst.
proxy-label = Adresse des Proxys
proxy-about = SOCKS5, HTTP oder HTTPS. Gib für Tor socks5://127.0.0.1:9050 ein.
proxy-use = Proxy verwenden
proxy-remove = Entfernen
proxy-none = Sealpost verbindet sich direkt.
proxy-in-use = Verbindungen zu Relays auf anderen Computern laufen über { $url }.
proxy-of-environment = Die Umgebung legt den Proxy { $url } fest.
proxy-of-environment-invalid = Die Umgebung legt einen ungültigen Proxy fest, daher kann Sealpost sich nicht verbinden.
settings-keys = Schlüssel und Sperre
keys-in-keychain = Die Schlüssel dieses Profils liegen im Schlüsselbund dieses Systems.
keys-in-passphrase = Die Schlüssel dieses Profils liegen in einer Datei unter deiner Passphrase.
keys-in-file = Die Schlüssel dieses Profils liegen in einer Datei ohne Passphrase, die nur dein Benutzer auf diesem Computer lesen kann.
lock-label = Sealpost sperren
lock-never = Nie von selbst
lock-with-system = Wenn der Bildschirm gesperrt wird
lock-after = { $count ->
    [one] Nach einer Minute ohne Benutzung
   *[other] Nach { $count } Minuten ohne Benutzung
}
lock-about = Zum Entsperren brauchst du die Passphrase. Solange Sealpost gesperrt ist, warten Nachrichten auf dem Relay, und gekoppelte Handys erhalten nichts Neues.
lock-about-keychain = Die Schlüssel liegen im Schlüsselbund: Wer ihn öffnen kann, kann auch Sealpost entsperren. Solange es gesperrt ist, warten Nachrichten auf dem Relay, und gekoppelte Handys erhalten nichts Neues.
lock-now = Jetzt sperren
settings-data = Daten
data-directory = Ordner dieses Profils
data-profile = Name des Profils: { $profile }
backup-about = Eine Sicherung enthält alle Gruppen und Nachrichten dieses Profils, versiegelt unter einer eigenen Passphrase.
backup-make = Sichern …
backup-title = Sicherung anlegen
backup-holds = Sie enthält die Gruppen, ihre Nachrichten, deine Einstellungen und die Namen deiner Handys. Schlüssel enthält sie nicht: Niemand kann sich mit ihr für dich ausgeben.
backup-with-files = Dateien und Fotos mitsichern
backup-passphrase = Wähle eine Passphrase für diese Sicherung. Ohne sie kann niemand die Sicherung öffnen, auch du nicht.
backup-choose-place = Speicherort wählen …
backup-working = Die Sicherung wird geschrieben …
backup-done = Die Sicherung ist geschrieben.
backup-done-where = Geschrieben nach
backup-groups = { $count ->
    [one] 1 Gruppe
   *[other] { $count } Gruppen
}
backup-messages = { $count ->
    [one] 1 Nachricht
   *[other] { $count } Nachrichten
}
backup-counts = Inhalt: { $groups } mit { $messages }.
backup-files = Dazu kommen { $size } an Dateien und Fotos.
backup-missing = { $count ->
    [one] Die Dateien einer Nachricht fehlen
   *[other] Die Dateien von { $count } Nachrichten fehlen
}
backup-missing-why = Sie sind nicht auf diesem Gerät, wurden verändert oder ihr Versand wurde abgebrochen.
backup-missing-files = { $names } in { $group }
backup-left-out = { $count ->
    [one] Eine Gruppe lässt sich nicht öffnen und fehlt darin.
   *[other] { $count } Gruppen lassen sich nicht öffnen und fehlen darin.
}
backup-kept = { $reason ->
    [passphrase] Diese Passphrase öffnet die frühere Sicherung dieses Namens nicht.
    [unreadable] Die frühere Sicherung dieses Namens lässt sich nicht lesen.
    [groups] Die frühere Sicherung dieses Namens enthält eine Gruppe, die in dieser fehlt.
    [messages] Die frühere Sicherung dieses Namens enthält Nachrichten, die in dieser fehlen.
    [phones] Die frühere Sicherung dieses Namens enthält deine Handys, deren Daten hier beschädigt sind.
   *[files] Die frühere Sicherung dieses Namens enthält Dateien, die in dieser fehlen.
} Sie bleibt erhalten als:
check = Auf Schäden prüfen …
check-title = Auf Schäden prüfen
check-working = Alle Dateien werden geprüft …
check-fine = Keine benutzte Datei ist beschädigt.
check-state = { $state ->
    [damaged] Beschädigt oder nicht vorhanden
    [setAside] Beiseitegelegt
    [repaired] Aus ihrer zweiten Kopie repariert
    [kept] Früher beiseitegelegt
   *[foreign] Übergangen, weil Sealpost sie nicht geschrieben hat
}
check-remedy = Beende Sealpost und lege gute Kopien zurück, wenn du welche hast. Mache sonst ohne diese Dateien weiter, die nur umbenannt werden, und spiele eine Sicherung ein.
check-set-aside = Ohne sie weitermachen
separate = Diese Kopie abtrennen …
separate-title = Diese Kopie zu einem eigenen Gerät machen?
separate-warning = Tu das nur auf einer Kopie. Die andere bleibt in deinen Gruppen.
separate-does-keys = Diese Kopie löscht die Schlüssel, die beide haben, ihre Handys und die Daten ihres Relays.
separate-does-unsent = Nachrichten, die auf ihr noch warten, werden zurückgezogen.
separate-does-join = Danach kannst du ihren Gruppen wieder beitreten und Handys mit ihr koppeln.
separate-not-history = Ihre Nachrichten und Dateien bleiben.
separate-not-sent = Kein anderes Gerät erfährt davon, und die andere Kopie bleibt unberührt.
separate-do = Abtrennen
status-short-separated = Abgetrennt
status-separated = Diese Kopie wurde zu einem eigenen Gerät gemacht
ended-about-separated = Du kannst ihre Nachrichten lesen. Tritt wieder bei, um zu schreiben und zu empfangen.
backup-cancelled = Es wurde keine Sicherung geschrieben.
export = Lesbares exportieren …
export-title = Lesbares exportieren
export-does = Alle Nachrichten, die sich lesen lassen, werden in eine Textdatei geschrieben, auch die von Gruppen, die sich nicht mehr öffnen lassen.
export-clear = Der Text ist nicht versiegelt: Wer die Datei hat, kann ihn lesen.
export-working = Die Nachrichten werden geschrieben …
export-done = Die Nachrichten sind geschrieben.
export-damaged = { $count ->
    [one] Eine Gruppe ist beschädigt: Ein Teil von ihr oder alles lässt sich nicht mehr lesen.
   *[other] { $count } Gruppen sind beschädigt: Ein Teil von ihnen oder alles lässt sich nicht mehr lesen.
}
export-cancelled = Es wurden keine Nachrichten geschrieben.
data-progress = { $done } von { $total } Nachrichten
restore = Sicherung einspielen …
restore-title = Sicherung einspielen
restore-first = Hast du eine Sicherung?
restore-does = Die Gruppen und Nachrichten der Sicherung werden hinzugefügt. Was schon hier ist, bleibt unverändert.
restore-keys = Eine Sicherung enthält keine Schlüssel. Eine Gruppe, die nur diesen Computer hatte, geht weiter, sobald du ihre Handys neu koppelst. Jede andere lässt sich nur lesen, bis du ihr wieder beitrittst.
restore-choose = Sicherung wählen …
restore-choose-other = Andere Datei wählen …
restore-chosen = Die Sicherung
restore-go = Einspielen
restore-working = Die Sicherung wird eingespielt …
restore-done = { $groups } mit { $messages } wiederhergestellt.
restore-phones = Kopple diese Handys unter „Handys“ neu: { $names }.
restore-cancelled = Es wurde nichts eingespielt.
settings-help = Hilfe
bundle-title = Bericht für Helfende
bundle-about = Das ist alles, was gespeichert würde, für jemanden, der dir hilft. Es enthält keine Nachricht, keinen Namen, keinen Schlüssel und keine Adresse.
bundle-making = Wird gesammelt …
bundle-save = Speichern
bundle-saved = Gespeichert

## Shortcuts

shortcuts-title = Tastenkürzel
shortcut-search = Nachrichten finden
shortcut-group-before = Gruppe darüber
shortcut-group-after = Gruppe darunter
shortcut-group-add = Gruppe hinzufügen
shortcut-members = Mitglieder der Gruppe
shortcut-relay = Relay
shortcut-issues = Zustellprobleme
shortcut-phones = Handys
shortcut-settings = Einstellungen
shortcut-lock = Sperren
shortcut-zoom-in = Alles vergrößern
shortcut-zoom-out = Alles verkleinern
shortcut-zoom-usual = Zurück zur üblichen Größe
shortcut-quit = Sealpost beenden
shortcut-sheet = Dieses Blatt
shortcut-send = Nachricht senden
shortcut-break = Neue Zeile in der Nachricht
shortcut-edit = Letzte eigene Nachricht bearbeiten
shortcut-messages = Nachricht auswählen, weiter mit ↑ und ↓
shortcut-message-menu = Aktionen für die ausgewählte Nachricht
shortcut-close = Schließen, was vorn offen ist
shortcut-next = Zum nächsten Bedienelement

## About

about-title = Über Sealpost
about-what = Sealpost überträgt Nachrichten zwischen deinen eigenen Geräten und in kleinen Gruppen.
travel-label = Der Weg einer Nachricht
travel-seal = Versiegelt, wo sie geschrieben wird
    .about = Nur die Geräte ihrer Gruppe können sie öffnen.
travel-wait = Aufbewahrt vom Relay
    .about = Es sieht weder Text noch Namen und wartet auf Geräte, die aus sind.
travel-open = Geöffnet, wo sie ankommt
    .about = Jedes Gerät der Gruppe holt sie sich selbst.
about-states = Von einer Nachricht sagt Sealpost nur, was es weiß: nur auf diesem Computer, auf dem Relay, zugestellt, oder gescheitert und warum.
about-licence = Freie Software unter der MIT- oder der Apache-2.0-Lizenz.
version-app = Sealpost
version-transport = Transport
version-end-to-end = End-to-End

## Tray

tray-show = Sealpost zeigen
tray-relay = Relay auf diesem Computer
tray-pair = Gerät hinzufügen …
tray-open-on-phone = Auf einem Handy öffnen …
tray-issues =
    { $count ->
        [0] Zustellprobleme
       *[other] Zustellprobleme ({ $count })
    }
tray-mute = Benachrichtigungen stumm
running-in-background = Sealpost läuft weiter
    .about = Nachrichten und Dateien kommen weiter an. Starte Sealpost erneut, um das Fenster zu öffnen.
keep-awake-reason = Dateien werden übertragen
start-failed = Sealpost konnte nicht starten
start-failed-log = Wenn du das meldest, hänge { $file } an. Die Datei lässt auf niemanden schließen.
already-running = Sealpost läuft schon, antwortet aber nicht
    .about = Das zuvor gestartete Sealpost hängt. Beende es, etwa durch Abmelden, und starte es neu.
page-lost = Das Fenster lässt sich nicht anzeigen
    .about = Der Teil des Systems, der es zeichnet, bricht immer wieder ab. Nachrichten kommen weiter an. Beende Sealpost und starte es neu; hilft das nicht, starte den Computer neu.
tray-quit = Beenden
tray-hidden = Sealpost läuft im Infobereich weiter
    .about = Nachrichten kommen weiter an. Beenden lässt es sich dort mit „Beenden“.
tray-status-ready = Verbunden
tray-status-waiting = Keine Verbindung; Nachrichten warten
tray-status-closed = Startet …
tray-status-attention = Öffne Sealpost, um fortzufahren
tray-status-no-group = Noch keine Gruppe
tray-status-partly = { $connected } von { $groups } Gruppen verbunden
tray-minutes-ago = { $count ->
    [one] vor 1 Minute
   *[other] vor { $count } Minuten
}
tray-hours-ago = { $count ->
    [one] vor 1 Stunde
   *[other] vor { $count } Stunden
}
tray-days-ago = { $count ->
    [one] vor 1 Tag
   *[other] vor { $count } Tagen
}
tray-send-clipboard = Zwischenablage senden
tray-send-file = Datei senden …
tray-send-clipboard-to = Zwischenablage senden an
tray-send-file-to = Datei senden an

## Errors: groups and pairing

error-internal = In Sealpost ist etwas schiefgegangen
    .why = Das ist ein Fehler des Programms, nicht deiner.
    .action = Versuche es noch einmal. Bleibt er, beende Sealpost und starte es neu.
error-closed = Sealpost wird beendet
    .why = Es räumt gerade auf und nimmt nichts Neues an.
    .action = Starte es noch einmal.
error-api-unavailable = Sealpost kann andere Programme nicht bedienen
    .why = Sein lokaler Socket ist nicht nutzbar.
    .action = Starte Sealpost neu.
error-api-unavailable-outdated-daemon = Das laufende Sealpost muss neu gestartet werden
    .why = Die App, der Dienst oder der Befehl, der dieses Profil geöffnet hat, ist älter als dieses Programm.
    .action = Beende es, starte es neu und versuche es dann noch einmal. Geändert wurde nichts.
error-group-ambiguous = Es ist unklar, welche Gruppe gemeint ist
    .why = Mehr als eine Gruppe passt.
    .action = Wähle eine davon.
error-invalid-request = Die Anfrage wurde nicht verstanden
    .why = Sie stammt vielleicht von einer anderen Sealpost-Version.
    .action = Bringe beide Programme auf dieselbe Version und starte sie neu.
error-invalid-request-unknown-parameter = Die Anfrage hat einen unbekannten Parameter
    .why = Dieser Aufruf hat keinen Parameter „{ $name }“, daher wurde nichts getan.
    .action = Korrigiere seinen Namen oder lass ihn weg. Stammt er aus einer neueren Version, aktualisiere Sealpost und starte es neu.
error-invalid-request-push-host = „{ $entry }“ ist kein Name eines Push-Dienstes
    .why = Ein Eintrag ist der Name eines Servers, wahlweise mit Port, ohne https:// und ohne Pfad.
    .action = Schreibe ihn wie push.example, *.push.example oder push.example:8443.
error-invalid-request-phone-name-taken = Ein anderes Handy hat diesen Namen
    .why = Die Mitglieder deiner Gruppen unterscheiden deine Handys an ihren Namen.
    .action = Wähle einen anderen Namen, oder benenne zuerst das andere Handy um.
error-invalid-request-phone-name-shared = Zwei Handys haben diesen Namen
    .why = Ihre Nachrichten lassen sich nicht unterscheiden.
    .action = Benenne eines davon an seinem Computer um, oder aktualisiere Sealpost dort.
error-invalid-request-ntfy-topic = Das ist keine Adresse eines ntfy-Themas
    .why = Sie braucht einen Server und ein Thema aus bis zu 64 Buchstaben, Ziffern, Binde- und Unterstrichen.
    .action = Schreibe sie wie https://ntfy.sh/THEMA, mit einem Thema, das niemand errät.
error-link-problem = Die Verbindung zum anderen Gerät funktioniert nicht
    .why = Sie ist beendet, oder ihr Relay lehnt sie ab.
    .action = Kopple das Gerät neu.
error-locked = Sealpost ist gesperrt
    .why = Die App hat dieses Profil geöffnet und gibt nichts heraus, solange sie gesperrt ist.
    .action = Entsperre die App und versuche es erneut.
error-passphrase-needed = Eine Passphrase wird gebraucht
    .why = Die Schlüssel dieses Profils sind damit geschützt.
    .action = Gib sie ein und versuche es erneut.
error-profile-missing = Dieses Profil gibt es nicht
    .why = Im Datenordner wurde keines mit diesem Namen angelegt.
    .action = Prüfe den Namen des Profils.
error-relay-test-failed = Der Relay-Test ist fehlgeschlagen
    .why = Einer seiner Schritte ist nicht gelungen.
    .action = Folge dem Hinweis zu diesem Schritt.
error-relay-unreachable = Das Relay ist nicht erreichbar
    .why = Es ist aus, oder das Netzwerk steht im Weg.
    .action = Teste das Relay, um die Ursache zu finden.
error-wormhole-problem = Das Wormhole ist nicht nutzbar
    .why = Es ist beendet oder angehalten, oder sein Relay lehnt es ab.
    .action = Lege ein neues an.
error-wormhole-problem-ended-wrong-code = { error-code-wrong }
    .why = { error-code-wrong.why }
    .action = { error-code-wrong.action }
error-wormhole-problem-ended-crowded = { error-code-crowded }
    .why = { error-code-crowded.why }
    .action = { error-code-crowded.action }
error-already-in-group = Dieses Gerät ist schon in dieser Gruppe
    .why = Es ist beigetreten oder hat um Aufnahme gebeten.
    .action = Suche die Gruppe in deiner Liste.
error-group-full = Die Gruppe ist voll
    .why = Eine Gruppe fasst höchstens { $max } Geräte.
    .action = Entferne ein Gerät, das nicht mehr benutzt wird, und versuche es noch einmal.
error-group-worn-out = Die Gruppe nimmt niemanden mehr auf
    .why = Sie hat { $max } Geräte entfernt und merkt sich jedes davon für immer.
    .action = Lege eine neue Gruppe an und kopple die Geräte dort.
error-removed-before = Dieses Gerät wurde früher aus der Gruppe entfernt
    .why = Die Schlüssel eines entfernten Geräts nimmt die Gruppe nie wieder auf.
    .action = Brich den Beitritt auf jenem Gerät ab und frage mit einem neuen Code noch einmal: Dann hat es neue Schlüssel.
error-keys-mismatch = Dieses Gerät kann mit diesen Schlüsseln nicht aufgenommen werden
    .why = Einer davon gehört einem Mitglied der Gruppe.
    .action = Brich den Beitritt auf jenem Gerät ab und frage mit einem neuen Code noch einmal: Dann hat es neue Schlüssel.
error-not-listed = Die Gruppe führt dieses Gerät im Moment nicht
    .why = Geräte haben gleichzeitig etwas geändert, und die Änderungen sind noch nicht zusammengekommen.
    .action = Warte, bis die anderen Geräte online waren, und versuche es noch einmal.
error-manifest-awaited = Hier fehlt noch eine Nachricht über die Gruppe
    .why = Die Änderung eines anderen Geräts, auf der diese aufbaut, ist noch unterwegs.
    .action = Warte kurz und versuche es noch einmal. Wolltest du gehen, macht Sealpost das von selbst.
error-versions-exhausted = Die Mitglieder dieser Gruppe lassen sich nicht mehr ändern
    .why = Ihre Mitgliederliste hat die letzte Version erreicht, die es gibt.
    .action = Lege eine neue Gruppe an und kopple die Geräte dort.
error-group-unknown = Diese Gruppe ist nicht mehr hier
    .why = Sie wurde inzwischen verlassen oder entfernt.
    .action = Wähle eine andere Gruppe aus der Liste.
error-not-member = Dieses Gerät ist nicht in der Gruppe
    .why = Es ist gegangen, wurde entfernt oder noch nicht aufgenommen.
    .action = Um hineinzukommen, lass dir einen Kopplungscode geben.
error-pairing-closed = Dieser Kopplungscode ist geschlossen
    .why = Seine zehn Minuten sind um, er wurde benutzt, oder seine Seite wurde verlassen.
    .action = Hole einen neuen Code.
error-request-unknown = Das Gerät, das gefragt hat, wartet nicht mehr
    .why = Es hat abgebrochen oder schon eine Antwort bekommen.
    .action = Lass es einen neuen Code benutzen.
error-name-empty = Dieses Gerät hat noch keinen Namen
    .why = Die anderen Geräte einer Gruppe müssen es irgendwie nennen.
    .action = Tippe einen Namen ein.
error-backup-too-many-groups = Es gibt mehr Gruppen, als eine Sicherung fasst
    .why = Sie fasst bis zu { $max } Gruppen.
    .action = Lösche wiederhergestellte Gruppen, die du nicht brauchst. Es wurde nichts geschrieben.
error-clipboard-unavailable = Das konnte nicht kopiert werden
    .why = Die Zwischenablage des Systems hat es nicht angenommen.
    .action = Versuche es erneut. Einen Text kannst du auch markieren und selbst kopieren, eine Datei stattdessen speichern.
error-clipboard-unavailable-shortcut-taken = Das Tastenkürzel für die Zwischenablage ist nicht verwendbar
    .why = Ein anderes Programm oder das System belegt diese Tasten.
    .action = Wähle in den Einstellungen andere Tasten.
error-clipboard-unavailable-shortcut-unsupported = Dieser Desktop verwaltet Tastenkürzel selbst
    .why = Unter Wayland kann ein Programm keine Tasten empfangen, während ein anderes im Vordergrund ist.
    .action = Lege in den Tastatureinstellungen des Systems ein Kürzel für den Befehl „sealpost-app --send-clipboard“ an.
error-clipboard-empty = Es gibt nichts einzufügen
    .why = Die Zwischenablage enthält keinen Text, kein Bild und keine Datei.
    .action = Kopiere es noch einmal.
error-input-refused = Das ist zu viel Text
    .why = Der Text hat { $count } Zeichen, mehr als hier hineinpassen.
    .action = Füge einen kürzeren Teil ein. Was schon dastand, ist unverändert.
error-input-refused-file = Es gibt keine Gruppe, an die Dateien gehen könnten
    .why = Sealpost ist gesperrt, oder dieses Gerät ist in keiner Gruppe.
    .action = Entsperre es, oder gründe eine Gruppe oder tritt einer bei. Der QR-Code einer Einladung gehört auf die Seite „Gruppe beitreten“.

## Errors: the code that was entered

error-invitation-invalid = Das ist kein Kopplungscode
    .why = Es lässt sich nicht als einer lesen.
    .action = Kopiere den ganzen Link noch einmal, von trueseal:// bis zum Ende.
error-invitation-invalid-length = Das ist zu lang für einen Kopplungscode
    .why = Ein Code hat einige hundert Zeichen; eingefügt wurden mehr.
    .action = Kopiere nur den Link, von trueseal:// bis zum Ende.
error-invitation-invalid-empty = Noch ist kein Code da
    .why = Was eingefügt wurde, ist nichts als Leerraum.
    .action = Kopiere den Link auf dem anderen Gerät und füge ihn hier ein.
error-invitation-invalid-scheme = Das ist kein Kopplungslink
    .why = Ein Kopplungslink beginnt mit trueseal://, und dieser beginnt mit etwas anderem.
    .action = Kopiere den Link, den das andere Gerät unter seinem Code zeigt.
error-invitation-invalid-key = Der Schlüssel des Relays in diesem Link ist beschädigt
    .why = Der Teil zwischen trueseal:// und @ ist unvollständig oder wurde verändert.
    .action = Kopiere den ganzen Link noch einmal; tippe ihn nicht ab.
error-invitation-invalid-host = Die Adresse des Relays in diesem Link ist beschädigt
    .why = Der Teil nach @ ist weder Name noch Nummer eines Computers.
    .action = Kopiere den ganzen Link noch einmal.
error-invitation-invalid-port = Ein Port in diesem Link ist beschädigt
    .why = Ein Port ist eine Zahl von 1 bis 65535.
    .action = Kopiere den ganzen Link noch einmal.
error-invitation-invalid-query = An diesen Link wurde etwas angehängt
    .why = Eine andere App hat eigene Angaben hineingeschrieben oder welche abgeschnitten.
    .action = Schicke den Link anders, etwa als einfachen Text, oder nimm das Bild.
error-invitation-invalid-token = Der letzte Teil dieses Links ist beschädigt
    .why = Der Teil nach # ist unvollständig oder wurde verändert, und sei es nur in einem Buchstaben.
    .action = Kopiere den ganzen Link noch einmal, bis ganz zum Ende.
error-invitation-invalid-wrapped = Dieser Link ist über mehrere Zeilen zerbrochen
    .why = Ein Mailprogramm hat eigene Zeichen zwischen seine Teile gesetzt.
    .action = Entferne alles, was nicht zum Link gehört, oder nimm das Bild.
error-invitation-invalid-upstream = Das ist ein Kopplungstoken von TrueSeal
    .why = Sealpost kann ein TrueSeal-Relay benutzen, aber seine Gruppen haben ein eigenes Format. Mit den Apps von TrueSeal lässt es sich deshalb nicht koppeln.
    .action = Bitte um eine Einladung von einem Gerät, auf dem Sealpost läuft.
error-invitation-is-own = Das ist der Code dieses Geräts selbst
    .why = Ein Code lässt ein anderes Gerät herein; auf dem eigenen führt er nirgendwohin.
    .action = Benutze ihn auf dem anderen Gerät, oder gib den Code ein, den das andere zeigt.
error-image-holds-no-code = In diesem Bild ist kein Kopplungscode
    .why = Nichts darin ließ sich als einer lesen; vielleicht ist er unscharf, angeschnitten oder zu klein.
    .action = Nimm ein Bild des ganzen Codes mit seinem weißen Rand, oder füge den Link ein.
error-image-unreadable = Dieses Bild lässt sich nicht öffnen
    .why = Es ist keine PNG- oder JPEG-Datei, oder es ist beschädigt.
    .action = Speichere es als PNG oder JPEG, oder füge den Link ein.

## Errors: the relay

error-relay-address-invalid = Das ist keine Relay-Adresse
    .why = Es lässt sich nicht als eine lesen.
    .action = Kopiere sie noch einmal von der Person, die das Relay betreibt; sie beginnt mit trueseal://.
error-relay-address-invalid-length = Das ist zu lang für eine Relay-Adresse
    .why = Eine Adresse hat einige hundert Zeichen; eingefügt wurden mehr.
    .action = Kopiere nur die Adresse, von trueseal:// bis zum Ende.
error-relay-address-invalid-wrapped = In dieser Relay-Adresse stehen Zeichen, die nicht hineingehören
    .why = Sie wurde über mehrere Zeilen zerbrochen, oder etwas geriet zwischen ihre Teile.
    .action = Entferne, was nicht hineingehört, oder kopiere die Adresse noch einmal als einfachen Text.
error-relay-address-invalid-empty = Noch ist keine Relay-Adresse da
    .why = Das Feld ist leer.
    .action = Füge die Adresse des Relays ein; sie beginnt mit trueseal://.
error-relay-address-invalid-scheme = Das ist keine Relay-Adresse
    .why = Eine Relay-Adresse beginnt mit trueseal://, und diese beginnt mit etwas anderem.
    .action = Kopiere sie noch einmal von der Person, die das Relay betreibt.
error-relay-address-invalid-key = Der Schlüssel in dieser Relay-Adresse ist beschädigt
    .why = Der Teil zwischen trueseal:// und @ ist unvollständig oder wurde verändert.
    .action = Kopiere die ganze Adresse noch einmal; tippe sie nicht ab.
error-relay-address-invalid-host = Der Computername in dieser Relay-Adresse ist beschädigt
    .why = Der Teil nach @ ist weder Name noch Nummer eines Computers.
    .action = Kopiere die ganze Adresse noch einmal.
error-relay-address-invalid-port = Ein Port in dieser Relay-Adresse ist beschädigt
    .why = Ein Port ist eine Zahl von 1 bis 65535.
    .action = Kopiere die ganze Adresse noch einmal.
error-relay-address-invalid-query = An diese Relay-Adresse wurde etwas angehängt
    .why = Nach dem ? darf nur „push=“ mit einem Port stehen.
    .action = Kopiere die Adresse noch einmal als einfachen Text.
error-access-token-needed = Dieses Relay ist privat
    .why = Es bedient nur Gruppen mit einem Zugangstoken.
    .action = Bitte die Person, die es betreibt, um eines. Sie erstellt es mit „sealpost-relay token new NAME“ oder in der App unter „Relay“.
error-access-token-invalid = Das ist kein Zugangstoken
    .why = Ein Zugangstoken beginnt mit spa1_.
    .action = Kopiere das ganze Token noch einmal, oder bitte die Person, die das Relay betreibt, um ein neues.
error-access-token-invalid-damaged = Dieses Zugangstoken ist beschädigt
    .why = Es ist unvollständig oder wurde verändert.
    .action = Kopiere das ganze Token noch einmal, oder bitte die Person, die das Relay betreibt, um ein neues.
error-access-token-unknown = Das Relay kennt dieses Zugangstoken nicht
    .why = Es wurde widerrufen oder gehört zu einem anderen Relay.
    .action = Bitte die Person, die das Relay betreibt, um ein neues.
error-token-name-invalid = Dieser Name ist nicht möglich
    .why = Ein Name braucht 1 bis { $max } Bytes sichtbaren Text.
    .action = Wähle einen anderen Namen.
error-token-name-taken = Dieser Name ist schon vergeben
    .why = Eine andere Gruppe auf diesem Relay heißt so.
    .action = Wähle einen anderen Namen, oder widerrufe zuerst den Zugang dieser Gruppe.
error-token-name-unknown = Auf dem Relay ist keine Gruppe mit diesem Namen zugelassen
    .why = Vielleicht wurde ihr Zugang schon widerrufen.
    .action = Sieh in der Liste der zugelassenen Gruppen nach.
error-relay-needed = Dieser Code nennt kein Relay
    .why = Es ist der bloße Code ohne die Adresse eines Relays.
    .action = Tippe die Adresse des Relays darunter ein, oder lass dir den ganzen Link geben.
error-relay-needed-not-listed = Die Gruppe hat kein solches Relay
    .why = Keines ihrer Relays hat diesen Namen, diese Adresse oder diesen Schlüssel.
    .action = Wähle eines aus der Liste ihrer Relays.
error-relay-needed-ambiguous = Mehr als ein Relay passt
    .why = Mehrere Relays der Gruppe haben diesen Namen.
    .action = Gib stattdessen die Adresse oder den Schlüssel an.
error-relay-needed-no-address = Die Adresse dieses Relays ist nicht bekannt
    .why = Es wurde in diesem Netzwerk nicht gefunden.
    .action = Gib die ganze Adresse an. Der Computer, auf dem es läuft, zeigt sie.
error-relay-needed-last = Das letzte Relay der Gruppe lässt sich nicht stilllegen
    .why = Ohne Relay erreichen sich die Mitglieder nicht.
    .action = Füge zuerst ein anderes Relay hinzu.
error-relay-needed-dropped = Die Gruppe nutzt dieses Relay nicht mehr
    .why = Es gehörte zu einem Gerät, das entfernt wurde.
    .action = Füge einen Server hinzu, oder starte das Relay auf diesem Computer.
error-code-invalid = Das ist kein Code zum Vorlesen
    .why = Er hat eine Zahl und drei Wörter, wie in 7-velvet-cottage-abbey.
    .action = Lass dir den Code noch einmal sagen. Er wurde nicht versucht und gilt noch.
error-code-invalid-word = Wort { $place } ist keines, aus dem Codes bestehen
    .why = { $near ->
        [none] Kein Wort eines Codes ist ihm ähnlich.
       *[other] Vielleicht ist es „{ $near }“.
    }
    .action = Lass dir das Wort noch einmal sagen. Der Code wurde nicht versucht und gilt noch.
error-code-invalid-word-count = Dieser Code ist nicht vollständig
    .why = Hinter der Zahl stehen { $found } Wörter; es müssen drei sein.
    .action = Tippe den Rest. Der Code wurde nicht versucht und gilt noch.
error-code-invalid-no-words = Dieser Code ist nicht vollständig
    .why = Da ist eine Zahl und kein Wort dahinter.
    .action = Tippe die drei Wörter. Der Code wurde nicht versucht und gilt noch.
error-code-invalid-link = Dieser Link lässt sich nicht verwenden
    .why = Er ist beschädigt, von neuerer Art, oder er bittet um Dateien, statt welche anzubieten.
    .action = Bitte die andere Seite, die Dateien anzubieten und dir den Code zu sagen.
error-code-wrong = Die beiden Codes waren nicht gleich
    .why = Jemand hat sich vertippt oder geraten. Ein Code gilt für einen Versuch und ist damit verbraucht. Nichts wurde übergeben.
    .action = Beginne noch einmal mit einem neuen Code.
error-code-crowded = Mehr als zwei haben diesen Code benutzt
    .why = Für jemanden von ihnen war er nicht gedacht. Der Code ist verbraucht.
    .action = Beginne noch einmal mit einem neuen Code und sag ihn nur einer Person.
error-code-expired = Dieser Code gilt nicht mehr
    .why = Niemand kam rechtzeitig mit ihm.
    .action = Beginne noch einmal mit einem neuen Code.
error-code-expired-typed = Dieser Code funktioniert nicht
    .why = Er wurde schon benutzt oder ist abgelaufen, oder die Zahl oder der gewählte Computer stimmt nicht.
    .action = Prüfe beides, oder hole auf dem anderen Computer einen neuen Code.
error-code-silent = Das andere Gerät ist verstummt
    .why = Es kam mit dem Code und sagte dann nichts mehr. Vielleicht wurde sein Programm geschlossen. Der Code ist verbraucht.
    .action = Beginne noch einmal mit einem neuen Code.
error-code-silent-unreachable = Die beiden Computer finden keine Verbindung für die Dateien
    .why = Der Code stimmte, aber weder eine direkte Verbindung noch ein Transit-Relay hat funktioniert. Ein Proxy schließt direkte Verbindungen aus.
    .action = Nutzt dasselbe Netzwerk, ein Relay mit Transit-Port oder die öffentlichen Server, und beginnt mit einem neuen Code.
error-code-silent-connection-lost = Die Verbindung ist während der Übertragung abgerissen
    .why = Das Netzwerk ist ausgefallen, das andere Programm wurde beendet, oder die Größengrenze eines Relays ist erreicht.
    .action = Beginne noch einmal mit einem neuen Code.
error-code-cancelled = Dieser Code wurde aufgegeben
    .why = Du hast ihn abgebrochen, oder Sealpost wurde gesperrt.
    .action = Beginne noch einmal mit einem neuen Code.
error-code-refused-there = Die andere Seite kann mit dem Übergebenen nichts anfangen
    .why = Ihr Programm sagt das. Sonst wurde nichts übergeben.
    .action = Aktualisiere das ältere der beiden Programme und beginne noch einmal mit einem neuen Code.
error-code-refused-there-declined = Die Dateien wurden abgelehnt
    .why = Die andere Seite hat Nein gesagt, oder ihr Programm nimmt nur Texte an.
    .action = Frag nach und beginne dann noch einmal mit einem neuen Code.
error-code-refused-there-cancelled-by-peer = Die andere Seite hat die Übertragung abgebrochen
    .why = Sie hat sie gestoppt, oder ihre App wurde gesperrt oder beendet.
    .action = Beginne noch einmal mit einem neuen Code.
error-code-refused-there-failed-at-peer = Die Übertragung ist auf der anderen Seite gescheitert
    .why = Ihr Programm meldet einen Fehler, etwa eine Datei, die es nicht lesen oder schreiben kann.
    .action = Frag, was dort angezeigt wird, und beginne dann noch einmal mit einem neuen Code.
error-code-refused-there-peer-disk-full = Die andere Seite hat keinen Platz für die Dateien
    .why = Das gewählte Laufwerk ist zu voll.
    .action = Bitte sie, Platz zu schaffen, und beginne dann noch einmal mit einem neuen Code.
error-code-unusable = Was mit diesem Code kam, ist hier nicht zu gebrauchen
    .why = Das andere Programm ist von anderer Art oder Version.
    .action = Aktualisiere das ältere der beiden Programme und beginne noch einmal mit einem neuen Code.
error-code-unusable-files-damaged = Die Übertragung wurde wegen ungültiger Daten gestoppt
    .why = Die Daten waren beschädigt, passten nicht zum Angebot oder enthielten einen unsicheren Ordnereintrag.
    .action = Beginne noch einmal mit einem neuen Code, wenn du der anderen Seite vertraust.
error-code-unusable-wrong-digest = Die empfangene Kopie weicht vom Original ab
    .why = Die beiden Seiten haben verschiedene Prüfsummen berechnet.
    .action = Die Kopie sollte nicht verwendet werden. Beginne noch einmal mit einem neuen Code.
error-code-unusable-too-large = Dieses Angebot ist zu groß
    .why = Eine Übertragung kann bis zu { $maxGib } GiB und { $max } Dateien und Ordner haben.
    .action = Teile es auf und nimm für jeden Teil einen neuen Code.
error-code-not-a-text = Das ist kein Text
    .why = Die andere Seite bietet Dateien an, aber es wurde nur ein Text erwartet. Die andere Seite weiß das jetzt.
    .action = Bitte um einen Text oder um einen neuen Code, mit dem du die Dateien empfängst.
error-code-text-too-large = Dieser Text ist zu lang, um übergeben zu werden
    .why = Das Relay nimmt ihn nur am Stück.
    .action = Sende ihn in Teilen. Nichts wurde übergeben.
error-code-door-closed = Dieser Code gilt nicht mehr
    .why = Er galt beim Relay auf diesem Computer, und das ist aus oder hat einen anderen Web-Port.
    .action = Schalte das Relay ein und hole einen neuen Code.
error-code-relay-refuses = Das Relay lehnt diesen Code ab
    .why = Es ist voll oder nimmt nichts, was so groß ist.
    .action = Versuche es später noch einmal.
error-code-relay-refuses-unwelcome = Das Relay ist nicht für Codes da
    .why = Es sagt das selbst.
    .action = Nimm einen anderen Weg: den Link, das Bild oder ein anderes Relay.
error-code-relay-invalid = Das benennt kein Relay
    .why = Ein Relay wird benannt wie in 192.0.2.7, relay.example.org:7703 oder https://relay.example.org.
    .action = Sieh nach, was das andere Gerät unter seinem Code zeigt, und tippe das.
error-code-relay-unreached = Das Relay ist nicht zu erreichen
    .why = Es antwortet nicht, wie es soll. Es wird von selbst wieder versucht.
    .action = Prüfe seinen Namen oder seine Adresse.
error-code-relay-unreached-name-not-found = Das Relay ist nicht zu erreichen
    .why = Niemand in diesem Netz kennt seinen Namen. Es wird von selbst wieder versucht.
    .action = Prüfe den Namen oder tippe stattdessen seine Adresse.
error-code-relay-unreached-refused = Das Relay ist nicht zu erreichen
    .why = Dort wartet nichts auf Codes. Es wird von selbst wieder versucht.
    .action = Sieh nach, ob das Relay an ist und ob Webadresse und Port stimmen. Auf einem Server muss für Codes der Web-Port eingeschaltet sein.
error-code-relay-unreached-no-answer = Das Relay ist nicht zu erreichen
    .why = Unter dieser Adresse antwortet nichts. Es wird von selbst wieder versucht.
    .action = Prüfe die Adresse, und ob beide Geräte im selben Netz sind oder das Relay im Internet steht.
error-code-relay-unreached-certificate = Das Relay ist nicht zu erreichen
    .why = Seinem Zertifikat wird hier nicht vertraut. Es wird von selbst wieder versucht.
    .action = Prüfe seinen Namen oder frag die Person, die es betreibt.
error-code-relay-unreached-busy = Das Relay nimmt gerade niemanden mehr an
    .why = Es hat so viele Verbindungen, wie es annimmt oder aus diesem Netz annimmt. Es wird von selbst wieder versucht.
    .action = Warte eine Minute. Bleibt es so, frag die Person, die das Relay betreibt.
error-code-relay-unreached-something-else = Das Relay ist nicht zu erreichen
    .why = Dort antwortet etwas anderes als ein Relay, das Codes nimmt. Es wird von selbst wieder versucht.
    .action = Prüfe Name und Port. Gebraucht wird sein Web-Port.
error-interface-unknown = Diese Netzwerkverbindung gibt es nicht mehr
    .why = Sie wurde ausgeschaltet oder getrennt.
    .action = Wähle eine andere.
error-invalid-request-outside-host = Das ist kein Name und keine Adresse von außen
    .why = Es muss ein DNS-Name oder eine IP-Adresse sein, unter der andere Computer diesen erreichen.
    .action = Schreibe etwa home.example oder 203.0.113.7.
error-invalid-request-outside-ports = Diese Ports lassen sich nicht verwenden
    .why = Die Ports zum Empfangen und Senden müssen zwei verschiedene Zahlen von 1 bis 65535 sein.
    .action = Schreibe etwa home.example:17700,17701, oder lass sie weg.
error-outside-needs-private = Nur ein privates Relay kann von außen erreichbar sein
    .why = Ein offenes Relay könnte jeder im Internet füllen.
    .action = Mache das Relay zuerst privat.
error-outside-unavailable = Das Relay ist von außen nicht erreichbar
    .why = Der Router lehnt es ab, seine Ports weiterzuleiten.
    .action = Erlaube in den Einstellungen des Routers Portfreigaben für diesen Computer.
error-outside-unavailable-no-router = Das Relay ist von außen nicht erreichbar
    .why = Dieser Computer ist in keinem IPv4-Netz mit einem Router.
    .action = Verbinde ihn mit deinem Heimnetz.
error-outside-unavailable-unsupported = Das Relay ist von außen nicht erreichbar
    .why = Der Router antwortet nicht auf Anfragen zur Portfreigabe.
    .action = Schalte in seinen Einstellungen UPnP, NAT-PMP oder PCP ein. Oder verwende Tailscale oder WireGuard.
error-outside-unavailable-no-public-address = Das Relay ist von außen nicht erreichbar
    .why = Der Router hat keine öffentliche IPv4-Adresse: Er ist offline, hinter einem weiteren Router oder hinter dem Carrier-grade NAT deines Anbieters.
    .action = Wenn das Internet funktioniert, bitte deinen Anbieter um eine öffentliche IPv4-Adresse. Oder verwende Tailscale oder WireGuard oder ein Relay auf einem Server.
error-outside-unavailable-double-nat = Das Relay ist von außen nicht erreichbar
    .why = Der Router steht hinter einem weiteren Router, deinem oder dem deines Anbieters.
    .action = Schalte einen von beiden in den Bridge-Modus, oder verbinde diesen Computer mit dem äußeren. Oder verwende Tailscale oder WireGuard.
error-outside-unavailable-carrier-nat = Das Relay ist von außen nicht erreichbar
    .why = Dein Anbieter verwendet Carrier-grade NAT: Viele Kunden teilen sich eine Adresse, daher hilft keine Einstellung am Router.
    .action = Bitte deinen Anbieter um eine öffentliche IPv4-Adresse. Oder verwende Tailscale oder WireGuard oder ein Relay auf einem Server.
error-path-blocked = Der Webserver vor dem Relay ist im Weg
    .why = Er leitet zu einer anderen Adresse um.
    .action = Verwende die Adresse des Relays selbst. Melde dich in einem öffentlichen Netz zuerst im Browser an.
error-path-blocked-proxy-invalid = Der Proxy kann nicht verwendet werden
    .why = Seine Adresse ist ungültig, und ohne ihn verbindet sich Sealpost nicht.
    .action = Korrigiere https_proxy oder all_proxy, zum Beispiel zu socks5://127.0.0.1:9050 oder http://proxy.example:3128.
error-path-blocked-proxy-unreachable = Der Proxy kann nicht verwendet werden
    .why = Er antwortet nicht, und ohne ihn verbindet sich Sealpost nicht.
    .action = Starte den Proxy, oder prüfe seine Adresse.
error-path-blocked-not-a-proxy = Der Proxy kann nicht verwendet werden
    .why = Das Programm unter seiner Adresse ist eine andere Art von Proxy oder gar keiner.
    .action = Prüfe seinen Port und ob seine Adresse mit socks5:// oder http:// beginnen muss.
error-path-blocked-proxy-login = Der Proxy kann nicht verwendet werden
    .why = Er verlangt einen Benutzernamen und ein Passwort, oder andere.
    .action = Schreibe beides in seine Adresse, etwa http://benutzer:passwort@proxy.example:3128.
error-path-blocked-proxy-denied = Der Proxy erlaubt diese Verbindung nicht
    .why = Seine Regeln verbieten die Adresse oder die Ports des Relays.
    .action = Frage die Person, die den Proxy betreibt. Die meisten Proxys erlauben ein Relay auf Port 443.
error-path-blocked-needs-https = Das Relay verlangt HTTPS
    .why = Sein Webserver bietet kein einfaches HTTP an.
    .action = Beginne die Adresse des Relays mit https://.
error-path-blocked-no-upgrade = Der Webserver vor dem Relay ist im Weg
    .why = Er reicht WebSocket-Verbindungen nicht weiter.
    .action = Wer ihn betreibt, muss die Header Upgrade und Connection über HTTP/1.1 weiterreichen.
error-path-blocked-bad-gateway = Das Relay hinter dem Webserver antwortet nicht
    .why = Es ist aus, oder der Webserver sucht es am falschen Port.
    .action = Versuche es später noch einmal, oder sage der Person Bescheid, die es betreibt.
error-path-blocked-wrong-host = Das Relay antwortet nicht auf diesen Namen
    .why = Seine Konfiguration nennt den Namen nicht, oder der Webserver davor ändert ihn.
    .action = Verwende einen anderen seiner Namen, oder sage der Person Bescheid, die es betreibt.
error-path-blocked-forbidden = Ein Webserver oder Filter lehnt die Verbindung ab
    .why = Er antwortet anstelle des Relays mit dem Status 403.
    .action = Bitte die Person, die das Relay betreibt, Sealpost durchzulassen, oder versuche ein anderes Netz. Steht das Relay nicht hinter einem Webserver, prüfe, ob es läuft.
error-proxy-invalid = Das ist keine Adresse eines Proxys
    .why = Sealpost unterstützt SOCKS5-, HTTP- und HTTPS-Proxys.
    .action = Schreibe sie wie socks5://127.0.0.1:9050 oder http://benutzer:passwort@proxy.example:3128, mit %40 für ein @ im Passwort.
error-phone-name-unresolved = Der Name dieses Computers funktioniert in diesem Netz nicht
    .why = Niemand antwortet darauf, oder auch ein anderes Gerät.
    .action = Verwende stattdessen die Adresse dieses Computers. Vielleicht blockiert eine Firewall mDNS (UDP-Port 5353).
error-phone-server-unknown = Dieser Server koppelt keine Handys
    .why = Er ist nicht das Relay einer Gruppe, antwortet nicht oder bietet die Seite für Handys nicht über HTTPS an.
    .action = Versuche es noch einmal, oder kopple über diesen Computer.
error-phone-server-unknown-https-invalid = Das ist keine HTTPS-Adresse
    .why = Sie darf einen Namen, einen Port und einen Pfad enthalten, sonst nichts.
    .action = Gib sie wie https://home.example.org ein.
error-phone-server-unknown-https-plain = Diese Adresse verwendet kein HTTPS
    .why = Sie beginnt mit http://, und dort erlauben Browser weder Benachrichtigungen noch Teilen.
    .action = Gib die Adresse des vorgeschalteten Dienstes mit https:// ein. Einfaches HTTP geht ohne diese Einstellung.
error-phone-server-unknown-https-name = Die HTTPS-Adresse wurde nicht gefunden
    .why = Dieser Computer kann ihren Namen nicht auflösen.
    .action = Prüfe die Schreibweise und den DNS-Eintrag. Schalte bei Tailscale MagicDNS ein.
error-phone-server-unknown-https-connection = Unter der HTTPS-Adresse antwortet nichts
    .why = Der vorgeschaltete Dienst läuft nicht, oder dieser Computer erreicht ihn unter diesem Namen nicht.
    .action = Starte den vorgeschalteten Dienst, prüfe Firewall und Router und versuche es noch einmal.
error-phone-server-unknown-https-certificate = Das Zertifikat der HTTPS-Adresse ist nicht vertrauenswürdig
    .why = Es ist abgelaufen, gilt für einen anderen Namen oder stammt von einer unbekannten Stelle.
    .action = Gib dem vorgeschalteten Dienst ein gültiges Zertifikat. Installiere eine eigene Zertifizierungsstelle hier und auf dem Handy und starte Sealpost dann neu.
error-phone-server-unknown-https-handshake = Die HTTPS-Adresse bietet keine sichere Verbindung an
    .why = Der vorgeschaltete Dienst hat noch kein Zertifikat für diesen Namen, oder der Port verwendet kein HTTPS.
    .action = Versuche es in einer Minute noch einmal. Prüfe sonst die Adresse und das Protokoll des vorgeschalteten Dienstes.
error-phone-server-unknown-https-slow = Die HTTPS-Adresse braucht zu lange für eine sichere Verbindung
    .why = Sie nimmt Verbindungen an, antwortet aber nicht. Vielleicht ist ihr Zertifikat noch unterwegs.
    .action = Versuche es in einer Minute noch einmal. Klappt es dann nicht, prüfe die Adresse und das Protokoll des vorgeschalteten Dienstes.
error-phone-server-unknown-https-gateway = Der vorgeschaltete Dienst erreicht diesen Computer nicht
    .why = Er antwortet unter der HTTPS-Adresse, aber mit einem Gateway-Fehler.
    .action = Lass den vorgeschalteten Dienst die Adresse über einfaches HTTP an Port { NUMBER($port, useGrouping: 0) } dieses Computers weiterleiten.
error-phone-server-unknown-https-host = Der vorgeschaltete Dienst ändert die Adresse in Anfragen
    .why = Sie kommen hier unter einem anderen Namen oder Port an, sodass die eines Handys abgelehnt würden.
    .action = Lass ihn Namen und Port unverändert weiterreichen. Verwende in nginx proxy_set_header mit $http_host.
error-phone-server-unknown-https-upgrade = Der vorgeschaltete Dienst reicht WebSocket-Verbindungen nicht weiter
    .why = Handys brauchen sie, um neue Nachrichten sofort zu zeigen.
    .action = Lass ihn die Header Upgrade und Connection über HTTP/1.1 weiterreichen.
error-phone-server-unknown-https-other-relay = Die HTTPS-Adresse führt zu einem anderen Sealpost
    .why = Der vorgeschaltete Dienst leitet sie an einen anderen Computer, Port oder Pfad oder ein anderes Profil weiter.
    .action = Lass den vorgeschalteten Dienst die Adresse über einfaches HTTP an Port { NUMBER($port, useGrouping: 0) } dieses Computers weiterleiten.
error-phone-server-unknown-https-other-site = Die HTTPS-Adresse führt nicht zu Sealpost
    .why = Dort antwortet eine andere Website, eine Umleitung oder eine Anmeldeseite.
    .action = Lass den vorgeschalteten Dienst die Adresse über einfaches HTTP an Port { NUMBER($port, useGrouping: 0) } dieses Computers weiterleiten.
error-phone-port-in-use = Ein anderes Programm benutzt Port { NUMBER($port, useGrouping: 0) }
    .why = Unter diesem Port kennen deine Handys diesen Computer.
    .action = Beende das andere Programm und versuche es noch einmal. Mit einem anderen Port muss jedes Handy neu gekoppelt werden.
error-phone-port-in-use-reserved = Port { NUMBER($port, useGrouping: 0) } kann nicht verwendet werden
    .why = Das System reserviert ihn.
    .action = Wähle einen anderen Port von 1024 bis 65535.
error-phone-pairing-over = Diese Kopplung ist vorbei
    .why = Ihr Code war verbraucht, ihre Zeit war um, oder sie wurde auf dem Handy beendet.
    .action = Kopple das Handy noch einmal.
error-phone-unknown = Dieses Handy ist nicht mehr gekoppelt
    .why = Es wurde hier oder auf dem Handy getrennt.
    .action = Kopple es neu, wenn du es wieder willst.
error-phones-lost = Die Handy-Daten dieses Computers lassen sich nicht öffnen
    .why = Ihre Datei ist beschädigt.
    .action = Beginne neu und kopple deine Handys noch einmal.
error-phones-lost-key-missing = Die Handy-Daten dieses Computers lassen sich nicht öffnen
    .why = Der Schlüssel ihrer Datei ist nicht mehr im Schlüsselbund.
    .action = Hol den Eintrag im Schlüsselbund zurück und versuche es noch einmal, oder beginne neu und kopple deine Handys wieder.
error-phones-need-network = Ein Handy kann diesen Computer nicht erreichen
    .why = Dieser Computer ist in keinem Netz, in dem er seine Adresse kennt.
    .action = Verbinde ihn mit dem Netz des Handys und versuche es noch einmal.
error-phones-need-relay = Das Relay auf diesem Computer ist aus
    .why = Handys kommen darüber herein.
    .action = Schalte es ein und kopple dann das Handy.
error-phones-too-many = Es gibt schon { $max } Handys
    .why = Für mehr bewahrt das Relay auf diesem Computer keine Fächer auf.
    .action = Trenne eines, das du nicht mehr benutzt.
error-phones-unusable = Was dieser Computer von seinen Handys weiß, ist nicht zu gebrauchen
    .why = Seine Datei lässt sich nicht lesen oder schreiben.
    .action = Schaff Platz auf der Platte oder sorge dafür, dass die Datei lesbar ist, und versuche es noch einmal.
error-phones-unusable-too-new = Was dieser Computer von seinen Handys weiß, ist neuer als diese App
    .why = Eine neuere Version von Sealpost hat es geschrieben.
    .action = Aktualisiere Sealpost.
error-relay-port-in-use = Ein anderes Programm benutzt Port { NUMBER($port, useGrouping: 0) }
    .why = Das Relay auf diesem Computer braucht seine Ports für sich. Oft ist es ein anderes Relay, das noch läuft.
    .action = Beende das andere Programm oder wähle andere Ports. Ein Relay, das auf seine Ports wartet, startet von selbst.
error-relay-port-forbidden = Das Relay darf Port { NUMBER($port, useGrouping: 0) } nicht benutzen
    .why = Das System hält diesen Port für andere frei.
    .action = Erlaube diesem Benutzer den Port und schalte das Relay dann wieder ein.
error-relay-data-not-writable = Das Relay kann seine Daten nicht schreiben
    .why = Ihr Verzeichnis gehört jemand anderem, ist schreibgeschützt, oder die Platte ist voll.
    .action = Behebe das und schalte das Relay dann wieder ein. Was es aufbewahrt hat, ist noch da.
error-relay-store-unusable = Das Relay kann seine Daten nicht öffnen
    .why = Die Dateien sind beschädigt, nicht beschreibbar oder von einer neueren Version.
    .action = Schaffe Platz oder aktualisiere Sealpost und schalte das Relay dann wieder ein. Was es aufbewahrt hat, blieb, wie es war.
error-relay-store-unusable-damaged = Die Daten des Relays sind beschädigt
    .why = Seine Datei fehlt, ist leer oder verändert.
    .action = Wähle in den Einstellungen „Auf Schäden prüfen …“ und mache ohne die Datei weiter. Deine Geräte senden ihre wartenden Nachrichten dann erneut.
error-relay-store-unusable-in-use = Dieses Relay läuft bereits
    .why = Ein anderes Programm, etwa „sealpost relay run“, verwendet seine Daten.
    .action = Beende das Programm und schalte das Relay dann wieder ein.
error-relay-store-unusable-key = Das Relay kann seinen Schlüssel nicht lesen
    .why = Die Datei relay/keypair.hex im Ordner des Profils ist beschädigt oder nicht lesbar.
    .action = Stelle sie aus einer Sicherung wieder her und schalte das Relay dann wieder ein. Einen neuen Schlüssel würden die anderen Geräte nicht erkennen.

## Errors: messages

error-message-empty = Es gibt nichts zu senden
    .why = Die Nachricht ist leer.
    .action = Schreibe etwas.
error-message-too-large = Diese Nachricht ist zu lang
    .why = Sie hat { $size } Bytes, und { $max } sind erlaubt.
    .action = Kürze sie oder mache zwei Nachrichten daraus. Abgeschnitten wurde nichts.
error-caption-too-long = Der Begleittext ist zu lang
    .why = Er muss zusammen mit den Dateinamen in eine Nachricht passen.
    .action = Kürze ihn oder sende ihn als eigene Nachricht.
error-file-unknown = Diese Dateien sind nicht mehr da
    .why = Ihre Nachricht wurde gelöscht oder enthält keine Dateien.
    .action = Wähle eine andere Nachricht.
error-file-not-saved = Die Dateien lassen sich dort nicht speichern
    .why = Der Ordner fehlt, ist schreibgeschützt oder gehört jemand anderem, oder der Name ist unzulässig oder von einem Ordner belegt.
    .action = Wähle einen anderen Ordner oder Namen.
error-file-not-saved-name-not-unicode = Die Dateien lassen sich dort nicht speichern
    .why = Der Name oder der eines übergeordneten Ordners ist kein gültiges Unicode.
    .action = Wähle einen anderen Ordner oder Namen.
error-file-not-saved-folder-missing = Der Ordner zum automatischen Speichern ist nicht da
    .why = Er wurde verschoben oder gelöscht, oder sein Laufwerk ist getrennt.
    .action = Stelle ihn wieder her oder wähle einen anderen. Neue Dateien warten und werden dann gespeichert.
error-file-not-saved-folder-full = Der Ordner zum automatischen Speichern ist voll
    .why = Automatisches Speichern lässt auf seinem Laufwerk 1 GiB frei.
    .action = Schaffe Platz oder wähle einen anderen Ordner. Neue Dateien warten und werden dann gespeichert.
error-file-not-saved-folder-unwritable = Der Ordner zum automatischen Speichern nimmt keine Dateien an
    .why = Er ist vielleicht schreibgeschützt oder gehört jemand anderem.
    .action = Erlaube das Schreiben oder wähle einen anderen Ordner. Neue Dateien warten und werden dann gespeichert.
error-file-not-saved-folder-unmounted = Das Laufwerk zum automatischen Speichern ist nicht verbunden
    .why = Dateien, die ohne das Laufwerk gespeichert würden, wären verdeckt, sobald es wieder da ist.
    .action = Verbinde es oder wähle erneut einen Ordner. Neue Dateien warten und werden dann gespeichert.
error-file-not-saved-folder-silent = Der Ordner zum automatischen Speichern antwortet nicht
    .why = Sein Laufwerk oder seine Netzwerkfreigabe hängt oder ist sehr langsam.
    .action = Prüfe die Verbindung oder wähle einen anderen Ordner. Neue Dateien warten und werden dann gespeichert.
error-file-not-saved-drive-unmounted = Eine Datei lässt sich nicht speichern
    .why = Ihr Laufwerk ist nicht mehr verbunden.
    .action = Verbinde das Laufwerk oder wähle einen anderen Ordner.
error-file-not-saved-drive-full = Eine Datei lässt sich nicht speichern
    .why = Ihr Laufwerk ist voll.
    .action = Schaffe Platz oder wähle einen anderen Ordner.
error-file-not-saved-no-inodes = Eine Datei lässt sich nicht speichern
    .why = Ihr Laufwerk hat seine Höchstzahl an Dateien (Inodes) erreicht, auch wenn noch Platz frei ist.
    .action = Lösche dort einige Dateien oder wähle einen Ordner auf einem anderen Laufwerk.
error-file-not-saved-too-large-for-drive = Eine Datei ist zu groß für ihr Laufwerk
    .why = Das Laufwerk begrenzt die Größe einer Datei. FAT32 fasst zum Beispiel weniger als 4 GiB.
    .action = Wähle einen Ordner auf einem anderen Laufwerk.
error-file-not-saved-refused = Eine Datei lässt sich nicht speichern
    .why = Das System meldet: { $system }.
    .action = Prüfe, ob der Ordner Dateien annimmt, oder wähle einen anderen.
error-file-not-saved-disk-full = Für die Dateien ist kein Platz
    .why = Das Laufwerk ist zu voll. Ein Ordner braucht beim Entpacken bis zum Doppelten seiner Größe.
    .action = Schaffe Platz oder wähle ein anderes Laufwerk, und bitte um einen neuen Code.
error-file-unavailable-forward-not-here = Die Dateien lassen sich noch nicht weiterleiten
    .why = Sealpost hat auf diesem Computer keine Kopie davon.
    .action = Speichere sie und hänge dann die gespeicherten Dateien an.
error-file-unavailable-forward-folder = Diese Dateien lassen sich nicht weiterleiten
    .why = Die Nachricht enthält einen Ordner oder mehr als { $max } Dateien.
    .action = Speichere sie und hänge dann die gespeicherten Dateien an.
error-file-source-unusable = Die Datei lässt sich nicht lesen
    .why = Vielleicht gehört sie jemand anderem, oder ihr Laufwerk ist ausgefallen.
    .action = Prüfe, ob du sie öffnen kannst, und versuche es erneut.
error-file-source-unusable-missing = Die Datei ist nicht da
    .why = Sie wurde verschoben oder gelöscht, oder ihr Laufwerk ist getrennt.
    .action = Lege sie zurück und versuche es erneut, oder sende sie von ihrem neuen Ort.
error-file-source-unusable-changed = Die Datei hat sich geändert
    .why = Sie wurde geändert, während Sealpost sie las. Die Kopie wäre eine Mischung aus zwei Fassungen.
    .action = Sende sie erneut, sobald sie sich nicht mehr ändert.
error-file-source-unusable-name-not-unicode = Ein Dateiname lässt sich nicht lesen
    .why = Er ist kein gültiges Unicode; andere Geräte könnten ihn nicht anzeigen.
    .action = Benenne die Datei um und versuche es erneut.
error-file-source-unusable-not-a-file = Das ist weder eine Datei noch ein Ordner
    .why = Gerätedateien, Pipes und Sockets haben keinen festen Inhalt.
    .action = Kopiere den Inhalt in eine Datei und sende diese.
error-file-source-unusable-too-many = Es sind zu viele Dateien
    .why = Eine Nachricht fasst bis zu { $max } Dateien und Ordner.
    .action = Sende sie in Teilen oder als Archiv.
error-file-source-unusable-too-large = Die Dateien sind zu groß
    .why = Eine Nachricht fasst bis zu { $maxGib } GiB.
    .action = Sende sie in Teilen.
error-file-source-unusable-too-deep = Die Ordner sind zu tief verschachtelt
    .why = Andere Geräte könnten so viele Ebenen nicht anlegen.
    .action = Sende einen inneren Ordner oder ein Archiv.
error-file-source-unusable-empty = Es gibt nichts zu senden
    .why = Es wurde keine Datei und kein Ordner gewählt.
    .action = Wähle mindestens eine Datei oder einen Ordner.
error-file-source-unusable-spool-lost = Die Eingabe ist verloren gegangen
    .why = Das Programm, das sie hielt, wurde beendet, oder ein Teil fehlt.
    .action = Sende sie erneut.
error-file-refused = Das Relay nimmt keine Dateien an
    .why = Wer es betreibt, hat das Speichern von Dateien nicht eingeschaltet.
    .action = Bitte darum, es einzuschalten, oder wechsle mit der Gruppe zu einem anderen Relay.
error-file-refused-relay-too-old = Das Relay ist zu alt für Dateien
    .why = Seine Version überträgt nur Text.
    .action = Bitte darum, es zu aktualisieren, oder wechsle mit der Gruppe zu einem anderen Relay.
error-file-refused-too-large = Die Dateien sind zu groß für dieses Relay
    .why = Wer es betreibt, hat die Größe einer Übertragung begrenzt.
    .action = Sende sie in Teilen oder bitte um eine höhere Grenze.
error-file-refused-storage = Der Dateispeicher des Relays ist gestört
    .why = Das Relay antwortet, kann aber gerade keine Dateien speichern oder lesen.
    .action = Die Übertragung geht von selbst weiter. Dauert es an, sage der Person Bescheid, die es betreibt.
error-file-refused-held-for-others = Das Relay ist voll mit Dateien für { $names }
    .why = Es behält Dateien, bis ihre Empfänger sie heruntergeladen haben.
    .action = Lade sie dort herunter oder brich sie ab. Diese Übertragung geht dann von selbst weiter.
error-file-unavailable = Die Dateien sind nicht auf diesem Gerät
    .why = Sie wurden nicht vollständig heruntergeladen, oder die Kopie wurde entfernt.
    .action = Lade sie zuerst herunter.
error-file-unavailable-copy-needed = Die Kopie wurde nicht entfernt
    .why = Ein unfertiges Hochladen oder Speichern braucht sie noch.
    .action = Warte, bis es fertig ist, oder brich es ab. Versuche es dann noch einmal.
error-file-unavailable-damaged = Die Dateien sind beschädigt
    .why = Ein Teil entspricht nicht dem, was das sendende Gerät signiert hat, und wurde verworfen.
    .action = Versuche es erneut. Scheitert auch das, bitte darum, sie noch einmal zu senden.
error-file-unavailable-awaited-member = Wartet auf { $name }
    .why = Das Relay hat die Dateien nicht, deshalb werden die anderen Geräte danach gefragt.
    .action = Öffne Sealpost auf einem Gerät, das sie hat.
error-file-unavailable-expired = Kein Gerät hat diese Datei mehr
    .why = Auf dem Relay ist sie abgelaufen, und kein anderes Gerät kann eine unveränderte Kopie liefern.
    .action = Hat jemand sie verschoben oder nutzt eine ältere Version, bitte darum, sie noch einmal zu senden.
error-file-unavailable-cancelled = Die Übertragung wurde abgebrochen
    .why = Das sendende Gerät hat sie beendet und die Dateien vom Relay entfernt.
    .action = Werden sie noch gebraucht, muss es sie noch einmal senden.
error-file-unavailable-released = Kein Gerät hat diese Datei mehr
    .why = Das Relay hat sie nicht, und kein anderes Gerät kann eine unveränderte Kopie liefern.
    .action = Hat jemand sie verschoben oder nutzt eine ältere Version, bitte darum, sie noch einmal zu senden.
error-file-unavailable-removed = Die Übertragung wurde beendet
    .why = Das sendende oder das empfangende Gerät ist nicht mehr in der Gruppe.
    .action = Vielleicht hat ein anderes Mitglied die Dateien noch. Sonst muss jemand sie noch einmal senden.
error-attachment-unknown = Dieser Anhang ist nicht mehr da
    .why = Anhänge werden entfernt, wenn Sealpost gesperrt wird.
    .action = Hänge ihn noch einmal an.
error-attachments-too-many = Das sind zu viele Anhänge
    .why = Höchstens { $max } Dateien und Ordner lassen sich auf einmal anhängen.
    .action = Lege sie in einen Ordner und hänge den Ordner an.
error-image-not-viewable = Dieses Bild lässt sich nicht anzeigen
    .why = Es ist kein JPEG-, PNG-, GIF- oder WebP-Bild, oder es ist beschädigt oder zu groß.
    .action = Speichere es und öffne es mit einem anderen Programm.
error-saved-file-missing = Die gespeicherte Datei ist nicht mehr da
    .why = Sie wurde verschoben, umbenannt oder gelöscht.
    .action = Speichere sie noch einmal.
error-file-manager-unavailable = Die Datei oder der Ordner lässt sich nicht öffnen
    .why = Auf diesem Computer wurde kein Programm dafür gefunden.
    .action = Suche danach in deinem Dateimanager und öffne es von dort.
error-file-manager-unavailable-not-passive = Die Datei wurde gespeichert, aber nicht geöffnet
    .why = Ihr Inhalt passt nicht zu ihrem Namen oder könnte als Programm laufen.
    .action = Sie wird in ihrem Ordner gezeigt. Öffne sie nur, wenn du dem Gerät vertraust, von dem sie kam.
error-file-unavailable-no-relay = Die Dateien lassen sich noch nicht herunterladen
    .why = Diese Gruppe stammt aus einer Sicherung, die weder den Inhalt von Dateien noch die Adresse des Relays enthält.
    .action = Tritt der Gruppe erneut bei. Dann kannst du herunterladen, was ihr Relay noch hat.

## Errors: data, keychain, passphrase

error-storage = Die Daten der Gruppe lassen sich nicht lesen oder schreiben
    .why = Die Platte ist vielleicht voll oder schreibgeschützt, oder die Datei ist beschädigt oder mit einem anderen Schlüssel geöffnet.
    .action = Schaffe Platz und starte Sealpost noch einmal. Gelöscht wurde nichts.
error-storage-full = Die Platte ist voll
    .why = Die Daten der Gruppe brauchen zum Schreiben etwas mehr Platz.
    .action = Schaffe Platz und versuche es noch einmal. Gelöscht wurde nichts.
error-storage-damaged = Die Daten einer Gruppe lassen sich nicht öffnen
    .why = Ihre Datei fehlt, ist leer oder beschädigt.
    .action = Lege eine gute Kopie zurück, oder spiele eine Sicherung ein. Gelöscht wurde nichts.
error-storage-in-use = Die Daten der Gruppe sind in Gebrauch
    .why = Ein anderes Programm hat sie offen.
    .action = Schließ das andere Programm. Sealpost versucht es alle paar Sekunden wieder.
error-store-too-new = Diese Daten sind von einem neueren Sealpost
    .why = Ihr Format ist neuer, als diese Version kennt; sie würde sie beschädigen.
    .action = Aktualisiere Sealpost. Geändert wurde nichts.
error-store-too-new-named = Diese Daten sind von einem neueren Sealpost
    .why = Ihr Format ist { $found }, und diese Version kennt { $known }.
    .action = Aktualisiere Sealpost. Geändert wurde nichts.
error-profile-damaged = Die Einstellungen dieses Profils sind beschädigt
    .why = Die Datei des Profils selbst ist nicht zu verstehen.
    .action = Hole die Datei aus einer Kopie zurück, oder starte mit einem anderen Profil und spiele dort eine Sicherung ein. Gelöscht wurde nichts.
error-profile-too-new = Dieses Profil ist von einem neueren Sealpost
    .why = Sein Format ist { $found }, und diese Version kennt { $known }.
    .action = Aktualisiere Sealpost. Geändert wurde nichts.
error-profile-in-use = Dieses Profil ist schon offen
    .why = Ein anderes Sealpost, im Fenster oder auf der Kommandozeile, arbeitet damit.
    .action = Nimm das andere, oder beende es und starte neu.
error-profile-name-invalid = So kann ein Profil nicht heißen
    .why = Der Name eines Profils hat 1 bis 64 Buchstaben, Ziffern, - oder _.
    .action = Starte Sealpost mit einem anderen Namen nach --profile.
error-profile-not-writable = Das Datenverzeichnis lässt sich nicht beschreiben
    .why = Es gehört jemand anderem, ist schreibgeschützt, oder die Platte ist voll.
    .action = Behebe das, oder nenne mit --data-dir ein anderes. Geändert wurde nichts.
error-keys-too-new = Die Schlüssel stammen von einem neueren Sealpost
    .why = Ihr Format ist { $found }, und diese Version kennt { $known }.
    .action = Aktualisiere Sealpost. Geändert wurde nichts.
error-key-file-unusable = Die Datei mit den Schlüsseln ist nicht zu benutzen
    .why = Sie ist nicht zu lesen oder zu schreiben oder ist beschädigt.
    .action = Prüfe die Platte und die Rechte am Datenverzeichnis, und starte Sealpost dann neu.
error-key-file-unusable-exposed = Andere an diesem Computer können die Datei mit den Schlüsseln lesen
    .why = Nur ihre Rechte schützen sie, und die lassen andere hinein.
    .action = Erlaube das Lesen nur ihrem Besitzer (Modus 600), und starte Sealpost dann neu.
error-profile-not-writable-permission-denied = Das Datenverzeichnis darfst du nicht beschreiben
    .why = Es gehört jemand anderem, oder seine Rechte verbieten es.
    .action = Ändere die Rechte, oder nenne mit --data-dir ein anderes. Geändert wurde nichts.
error-profile-not-writable-read-only = Das Datenverzeichnis ist schreibgeschützt
    .why = Seine Platte wurde nur zum Lesen geöffnet.
    .action = Nenne mit --data-dir ein anderes. Geändert wurde nichts.
error-profile-not-writable-not-a-directory = Wo die Daten sein sollten, ist kein Verzeichnis
    .why = Ein Teil dieses Pfads ist eine Datei.
    .action = Räume die Datei weg, oder nenne mit --data-dir einen anderen Ort. Geändert wurde nichts.
error-profile-not-writable-full = Die Platte ist voll
    .why = Für die Daten dieses Profils ist kein Platz mehr.
    .action = Schaffe Platz und starte neu. Geändert wurde nichts.
error-profile-not-writable-other = Das Datenverzeichnis lässt sich nicht beschreiben
    .why = Das System meldet: { $system }.
    .action = Behebe das, oder nenne mit --data-dir ein anderes. Geändert wurde nichts.
error-keychain-unusable = Der Schlüsselbund ist nicht zu benutzen
    .why = Sealpost bewahrt seine Schlüssel darin auf.
    .action = Entsperre oder starte ihn und versuche es noch einmal.
error-keychain-unusable-damaged = Der Schlüssel dieser Datei fehlt
    .why = Der Schlüsselbund wurde zurückgesetzt oder ersetzt, oder beide Kopien des Schlüssels sind verloren.
    .action = Bringe den früheren Schlüsselbund zurück. Mache sonst ohne diese Datei weiter und spiele eine Sicherung ein. Gelöscht wurde nichts.
error-passphrase-wrong = Diese Passphrase öffnet die Schlüssel nicht
    .why = Es ist nicht die, mit der sie verschlossen wurden.
    .action = Prüfe Großbuchstaben und die Sprache der Tastatur, und versuche es noch einmal.
error-passphrase-too-short = Diese Passphrase ist zu kurz
    .why = Sie braucht mindestens { $min } Zeichen.
    .action = Mache sie länger; vier oder fünf Wörter sind gut.
error-passphrase-untypable = Diese Passphrase ließe sich nicht wieder eintippen
    .why = Sie enthält ein unsichtbares Zeichen, etwa ein geschütztes Leerzeichen oder einen Tabulator.
    .action = Tippe sie ein, statt sie einzufügen, und benutze nur gewöhnliche Leerzeichen.
error-passphrase-untypable-edge = Diese Passphrase ließe sich nicht wieder eintippen
    .why = Sie beginnt oder endet mit einem Leerzeichen, das man leicht übersieht.
    .action = Entferne dieses Leerzeichen.

## Fehler: Dateien, Einstellungen, Links

error-backup-damaged = Diese Sicherung ist beschädigt
    .why = Ein Teil davon ist nicht das, was geschrieben wurde.
    .action = Wähle eine andere Kopie davon. Nichts wurde geändert.
error-backup-damaged-truncated = Diese Sicherung ist abgeschnitten
    .why = Die Datei hört vor ihrem Ende auf; vielleicht wurde sie nicht ganz kopiert.
    .action = Kopiere sie noch einmal oder wähle eine andere. Nichts wurde geändert.
error-backup-damaged-reordered = Diese Sicherung wurde verändert
    .why = Ihre Teile stehen in anderer Reihenfolge, als sie geschrieben wurden.
    .action = Wähle eine andere Kopie davon. Nichts wurde geändert.
error-backup-damaged-appended = Diese Sicherung wurde verändert
    .why = Hinter ihrem Ende steht noch etwas.
    .action = Wähle eine andere Kopie davon. Nichts wurde geändert.
error-backup-foreign = Diese Datei ist keine Sicherung
    .why = Sie stammt von etwas anderem.
    .action = Wähle eine andere Datei. Nichts wurde geändert.
error-backup-no-room = Die Platte ist voll
    .why = Für alles zusammen fehlt der Platz.
    .action = Schaffe Platz oder wähle einen anderen Ort. Nichts wurde geändert. Falls es eine frühere Sicherung gab, ist sie noch da.
error-backup-not-synced = Die Sicherung ist geschrieben, aber vielleicht nicht dauerhaft
    .why = Ihr Ordner ließ sich nicht sichern: Fällt jetzt der Strom aus, fehlt die Datei vielleicht.
    .action = Die Datei ist vollständig. Sieh nach dem nächsten Start nach, ob sie da ist, oder lege eine weitere auf einem anderen Datenträger an.
error-backup-occupied = Eine Datei dieses Namens gibt es schon
    .why = Sie ist keine Sicherung, und nur eine Sicherung wird durch eine neue ersetzt.
    .action = Wähle einen anderen Namen. Es wurde nichts geschrieben.
error-backup-passphrase-wrong = Diese Passphrase öffnet die Sicherung nicht
    .why = Sie ist nicht die, mit der die Sicherung angelegt wurde.
    .action = Achte auf Großbuchstaben und die Sprache der Tastatur und versuche es noch einmal.
error-backup-too-new = Diese Sicherung stammt von einem neueren Sealpost
    .why = Ihr Format ist { $found }, und diese Version kennt { $known }.
    .action = Aktualisiere Sealpost. Nichts wurde geändert.
error-file-unreadable = Die Datei kann nicht gelesen werden
    .why = Sie ist vielleicht nicht mehr da oder gehört jemand anderem.
    .action = Wähle eine andere Datei.
error-file-unwritable = Die Datei kann nicht geschrieben werden
    .why = Der Ort ist vielleicht voll, schreibgeschützt oder gehört jemand anderem.
    .action = Wähle einen anderen Ort. Nichts wurde gespeichert.
error-group-name-invalid = Das ist kein gültiger Gruppenname
    .why = Ein Name braucht mindestens ein sichtbares Zeichen.
    .action = Wähle einen anderen Namen.
error-group-not-over = Dieses Gerät ist noch in der Gruppe
    .why = Der Verlauf lässt sich löschen, wenn die Gruppe für dieses Gerät zu Ende ist.
    .action = Verlasse zuerst die Gruppe.
error-link-refused = Dieser Link wurde nicht geöffnet
    .why = Nur Adressen, die mit http oder https beginnen, werden geöffnet.
    .action = Kopiere ihn und sieh ihn dir genau an, bevor du ihn anderswo benutzt.
error-member-unknown = Dieses Gerät ist nicht mehr in der Gruppe
    .why = Es hat sie inzwischen verlassen oder wurde entfernt.
    .action = Nichts zu tun.
error-member-unknown-to-gone = Ein gewähltes Gerät ist nicht mehr in der Gruppe
    .why = Es hat sie verlassen oder wurde entfernt oder entkoppelt. Niemand hat die Nachricht bekommen.
    .action = Wähle andere Geräte, und sende sie noch einmal.
error-member-unknown-to-unknown = Kein Gerät heißt „{ $name }“
    .why = Kein anderer Computer und kein Handy der Gruppe hat diesen Namen. Niemand hat die Nachricht bekommen.
    .action = Wähle ein anderes Gerät.
error-not-available-to-outdated = { $name } kann keine Nachricht empfangen, die nur für einige Geräte ist
    .why = Dort läuft eine ältere Version von Sealpost, oder das Gerät war seit dem Beitritt oder Update nicht online. Niemand hat die Nachricht bekommen.
    .action = Aktualisiere und starte Sealpost auf { $name }, oder sende an alle.
error-invalid-request-to-ambiguous = Mehrere Geräte heißen „{ $name }“
    .why = Es ist nicht klar, welches du meinst. Niemand hat die Nachricht bekommen.
    .action = Wähle eines davon, oder benenne eines um.
error-invalid-request-to-itself = { $name } ist dieser Computer
    .why = Eine Nachricht kann nur an andere Geräte gehen. Niemand hat sie bekommen.
    .action = Wähle ein anderes Gerät.
error-invalid-request-to-count = Wähle 1 bis { $max } Geräte
    .why = Es wurde kein Gerät gewählt, oder zu viele. Niemand hat die Nachricht bekommen.
    .action = Ändere die Auswahl, oder sende an alle.
error-message-unknown = Diese Nachricht ist nicht mehr da
    .why = Sie wurde gelöscht oder ist abgelaufen.
    .action = Nichts zu tun.
error-messages-unsent = { $count ->
    [one] { $count } Nachricht ist noch nicht hinausgegangen
   *[other] { $count } Nachrichten sind noch nicht hinausgegangen
}
    .why = Es wurde nichts geändert, denn was hier noch wartet, käme nie an.
    .action = Lass Sealpost laufen, bis nichts mehr wartet, und versuche es dann noch einmal.
error-message-not-own = Das ist nicht deine Nachricht
    .why = Nur das Gerät, das eine Nachricht geschrieben hat, kann sie bearbeiten oder für alle löschen.
    .action = Du kannst sie auf diesem Gerät löschen.
error-message-not-text = Diese Nachricht lässt sich nicht bearbeiten
    .why = Nur Texte lassen sich bearbeiten.
    .action = Lösche sie für alle und sende sie erneut.
error-reaction-invalid = Das ist keine Reaktion
    .why = Eine Reaktion ist genau ein Emoji.
    .action = Wähle ein Emoji.
error-timer-invalid = Diese Frist ist nicht möglich
    .why = Nachrichten können frühestens nach 5 Sekunden und spätestens nach einem Jahr verschwinden.
    .action = Wähle eine Zeit dazwischen.
error-name-taken = Dieser Name ist vergeben
    .why = Ein anderes Gerät in einer deiner Gruppen hat diesen oder einen ähnlichen Namen.
    .action = Wähle einen anderen Namen.
error-no-memory = Im Moment ist zu wenig Speicher frei
    .why = Ein Schlüssel aus einer Passphrase braucht eine Sekunde lang 64 MiB.
    .action = Schließe andere Programme und versuche es noch einmal. Es wurde nichts geändert.
error-not-available = Das kann diese Version noch nicht
    .why = Es kommt mit einer späteren Version.
    .action = Aktualisiere Sealpost, wenn es eine gibt.
error-not-available-relays-full = Es lässt sich kein weiterer Server hinzufügen
    .why = Eine Gruppe kann höchstens { $max } haben.
    .action = Lege zuerst einen davon still.
error-not-available-relay-hosted = Dieses Relay läuft auf dem Computer eines Mitglieds
    .why = Es ist kein Server. Nur dieses Mitglied entscheidet, ob es der Gruppe dient.
    .action = Schalte es auf jenem Computer ein oder aus.
error-not-available-stand-in-proxied = Mit einem Proxy kann dieser Computer nicht einspringen
    .why = Die anderen Mitglieder würden sich direkt mit ihm verbinden, ohne den Proxy.
    .action = Entferne den Proxy, oder füge der Gruppe einen Server hinzu.
error-not-available-stand-in-open = Nur ein privates Relay kann einspringen
    .why = Das Relay auf diesem Computer ist offen. Jeder, der es erreicht, könnte es füllen.
    .action = Mache das Relay zuerst privat.
error-not-available-push-off = Benachrichtigungen sind für dieses Handy aus
    .why = Es hat sie nicht eingeschaltet und hat kein ntfy-Thema.
    .action = Schalte sie auf der Seite im Handy ein, was HTTPS braucht, oder gib ein ntfy-Thema ein.
error-not-available-push-host-not-allowed = Der Push-Dienst des Handys ist nicht erlaubt
    .why = Sein Browser benutzt { $server }. Dieser Dienst steht nicht auf der Liste dieses Computers.
    .action = Wenn du ihm vertraust, füge ihn der Liste der Push-Dienste hinzu.
error-not-available-push-invalid = Das Abonnement des Handys ist nicht verwendbar
    .why = Seine Adresse oder seine Schlüssel sind ungültig.
    .action = Schalte die Benachrichtigungen auf dem Handy aus und wieder ein.
error-not-available-push-gone = Das Abonnement des Handys ist beendet
    .why = Sein Push-Dienst kennt es nicht mehr.
    .action = Öffne Sealpost auf dem Handy und schalte die Benachrichtigungen wieder ein.
error-not-available-push-rate-limited = Der Benachrichtigungsdienst verlangt eine Pause
    .why = Er ist ausgelastet oder hat zu viele Anfragen von diesem Computer bekommen.
    .action = Versuche es später noch einmal.
error-not-available-push-refused = Der Push-Dienst hat die Benachrichtigung abgelehnt
    .why = Vielleicht geht die Uhr dieses Computers falsch, oder das Abonnement ist veraltet.
    .action = Prüfe die Uhr. Schalte dann die Benachrichtigungen auf dem Handy aus und wieder ein.
error-not-available-push-unreachable = Der Push-Dienst ist nicht erreichbar
    .why = Vielleicht ist dieser Computer offline oder der Dienst gestört.
    .action = Prüfe die Verbindung und den Proxy, und versuche es noch einmal.
error-not-available-ntfy-refused = Der ntfy-Server hat die Benachrichtigung abgelehnt
    .why = Die Adresse ist falsch oder leitet weiter, oder das Thema braucht ein Passwort.
    .action = Prüfe die Adresse. Schreibe ein Passwort wie https://benutzer:passwort@ntfy.example/THEMA.
error-not-available-ntfy-unreachable = Der ntfy-Server ist nicht erreichbar
    .why = Er antwortet nicht, oder dieser Computer vertraut seinem Zertifikat nicht.
    .action = Prüfe die Adresse, die Verbindung und den Proxy, und versuche es noch einmal.
error-not-available-code-busy = Eine andere Übertragung mit Code ist noch nicht fertig
    .why = In jeder Richtung kann nur eine laufen.
    .action = Warte auf sie oder brich sie ab.
error-relay-ports-invalid = Diese Ports gehen nicht
    .why = Es müssen zwei verschiedene Zahlen von 1 bis 65535 sein.
    .action = Wähle andere Zahlen.
error-start-at-login-unavailable = Sealpost kann nicht beim Anmelden starten
    .why = Der Eintrag dafür lässt sich nicht schreiben.
    .action = Prüfe, wer deinen Konfigurationsordner beschreiben darf, und versuche es noch einmal.

## Delivery issues

issue-unreadable-malformed = Etwas kam an, das keine Nachricht ist
    .why = Seine Bytes sind beschädigt oder waren nie für dieses Gerät bestimmt. Das kann jeder auslösen, der den Schlüssel dieses Geräts kennt.
    .action = Nichts zu tun. Geschieht es oft, sage es der Person, die das Relay betreibt.
issue-unreadable-sender-outdated = Eine Nachricht kam von einer zu alten Version
    .why = Das Sealpost des Absenders schreibt ein Format, das dieses nicht mehr liest.
    .action = Aktualisiere Sealpost auf dem anderen Gerät und sende die Nachricht noch einmal.
issue-unreadable-expired = Eine Nachricht war mehr als 60 Tage alt
    .why = Eine so alte Kopie wird nicht angenommen, damit niemand sie wiederholen kann. Auch die Uhr eines der beiden Geräte kann falsch gehen.
    .action = Prüfe beide Uhren. Ist die Nachricht wichtig, lass sie noch einmal senden.
issue-unreadable-dropped-while-held = Eine Nachricht, die auf ein Update wartete, ist verloren
    .why = Mehr als 100 Nachrichten einer neueren Version warteten auf dieses Gerät; die älteste wich.
    .action = Aktualisiere Sealpost jetzt. Jede weitere Nachricht verdrängt eine andere.
issue-unauthorized = Etwas kam von jemandem, der es nicht senden darf
    .why = Der Absender gehört nicht oder nicht mehr zur Gruppe, oder er wollte mit einem Code beitreten, der geschlossen ist.
    .action = Nichts zu tun. Wartet ein Gerät auf den Beitritt, zeig ihm einen neuen Code. Fehlt eines in der Liste der Mitglieder, kopple es neu.
issue-junk = { $count ->
    [one] Eine unlesbare Nachricht wurde ignoriert
   *[other] { $count } unlesbare Nachrichten wurden ignoriert
}
    .why = Diese Daten kamen von keinem aktuellen Mitglied oder waren beschädigt oder zu alt. Das kann auslösen, wer den Schlüssel dieses Geräts kennt.
    .action = Du musst nichts tun.
issues-held = { $count } Nachrichten warten auf ein Update
issue-held-for-upgrade = Eine Nachricht wartet auf ein Update
    .why = Sie wurde von einer neueren Version von Sealpost geschrieben. Sie wartet auf dem Relay, höchstens 30 Tage.
    .action = Aktualisiere Sealpost auf diesem Gerät. Noch ist nichts verloren.
issue-handler-gave-up = Eine Nachricht ließ sich nicht verarbeiten
    .why = Fünf Versuche sind fehlgeschlagen.
    .action = Melde das als Fehler. Lass die Nachricht noch einmal senden, sobald er behoben ist.
issue-send-failed-too-large = Eine Nachricht wurde nicht zugestellt: Sie ist zu groß
    .why = Dieses Relay nimmt nur kleinere Nachrichten an.
    .action = Teile sie auf und sende die Teile.
issue-send-failed-malformed = Eine Nachricht wurde nicht zugestellt: Das Relay kann sie nicht lesen
    .why = Das sollte nicht vorkommen: Dieses Programm oder das Relay hat einen Fehler.
    .action = Melde es als Fehler und sende die Nachricht noch einmal.
issue-send-failed-expired = Eine Nachricht wurde nicht zugestellt: 30 Tage sind vergangen
    .why = Dieses Gerät konnte sie in dieser Zeit nicht an das Relay übergeben.
    .action = Prüfe die Verbindung zum Relay und sende sie noch einmal.
issue-send-failed-lost = Ein anderes Gerät hat Nachrichten von diesem verloren
    .why = Es wurde aus einer älteren Kopie seiner Daten wiederhergestellt.
    .action = Öffne die Zustellprobleme, um sie noch einmal zu senden.
issue-id-reused = Zwei verschiedene Nachrichten tragen dieselbe Nummer
    .why = Das Gerät des Absenders gibt es zweimal, oder sein Programm hat einen Fehler. Nur die erste Nachricht wurde gezeigt.
    .action = Bitte den Absender, die zweite noch einmal zu senden und nur ein Gerät zu benutzen.
issue-device-copied = Dieses Gerät wird zweimal benutzt
    .why = Sein Profil wurde kopiert, und beide Kopien benutzen dieselben Schlüssel. Jede Nachricht erreicht nur eine von ihnen.
    .action = Wähle auf einer von ihnen „Diese Kopie abtrennen …“ oder führe „sealpost separate“ aus. Benutzt du die andere Kopie nicht mehr, lösche stattdessen ihr Profil.
issue-store-restored = Die Daten dieser Gruppe wurden wiederhergestellt, es können Nachrichten fehlen
    .why = Sie stammen aus einer Sicherung oder Kopie. Die Nachrichten seither fehlen.
    .action = Nach einer Kopie bieten die anderen Geräte an, ihre Nachrichten noch einmal zu senden. Bitte nach einer Sicherung beim erneuten Beitritt um den Verlauf. Beende jede andere Kopie dieses Profils.
issue-store-repaired = Die Daten dieser Gruppe waren beschädigt und sind repariert
    .why = Ein Teil ihrer Datei war nicht lesbar, vielleicht weil die Platte versagt. Was lesbar war, wurde übernommen; die alte Datei wurde behalten.
    .action = Prüfe die Platte. Nachrichten, die jetzt fehlen, können andere noch einmal senden.
issue-no-room-for-files-sent = Für eine Kopie deiner gesendeten Dateien fehlt der Platz
    .why = Vielleicht bleiben nur die Originale, denn ein Relay behält Dateien nur eine Weile.
    .action = Behalte die Originale oder schaffe Platz: Sealpost legt seine Kopie dann innerhalb einer Stunde an.
issue-no-room-for-files-received = Es fehlt der Platz, um Dateien herunterzuladen, bevor das Relay sie löscht
    .why = Danach kann sie nur noch ein Gerät liefern, das sie noch hat.
    .action = Speichere sie auf einem anderen Laufwerk oder schaffe Platz: Sealpost lädt sie dann innerhalb einer Stunde herunter.
issue-store-reset = Dieses Gerät hat neu angefangen und ist nicht mehr in der Gruppe
    .why = Die Daten dieser Gruppe stammten aus einer Version, die Sealpost nicht mehr lesen kann. Die Nachrichten auf diesem Gerät sind weg.
    .action = Kopple dieses Gerät neu, und entferne seinen alten Eintrag auf einem anderen Gerät.
issue-away-too-long = Dieses Gerät war so lange weg, dass Nachrichten fehlen können
    .why = Ein Relay bewahrt 30 Tage lang auf, was auf ein Gerät wartet. Was davor geschrieben wurde, während dieses Gerät kein Relay hatte, kommt vielleicht nie an. Manche Relays bewahren kürzer auf; dann endet der Zeitraum später.
    .action = Bitte die anderen, Wichtiges noch einmal zu senden.
issues-member-silent = Seit { $date } nichts von { $name } gehört
    .why = Das Gerät hat auf die Nachrichten von hier nicht geantwortet. Vielleicht ist es ausgeschaltet, vielleicht für immer weg.
    .action = Wenn du es noch nutzt, öffne dort Sealpost. Wenn es weg ist, entferne es aus der Gruppe.
issues-member-clock = Die Uhren dieses Geräts und von { $name } weichen um etwa { $days } Tage voneinander ab
    .why = Die Uhr dort zeigt ein { $direction ->
        [ahead] späteres
       *[behind] früheres
    } Datum. Nachrichten zwischen den beiden werden deshalb abgelehnt.
    .action = Prüfe das Datum auf beiden Geräten und korrigiere das falsche.
issues-member-held = Nachrichten für { $name } werden zurückgehalten
    .why = Laut { $reporter } wurde das Gerät entfernt. Dieses Gerät hat das vielleicht verpasst oder wurde aus einer älteren Kopie wiederhergestellt.
    .action = Öffne Sealpost auf { $reporter }, um das abzuschließen. Wenn das nicht hilft, entferne das Gerät, das nicht in die Gruppe gehört.
issues-member-outdated = { $name } braucht ein Update
    .why = Dort läuft eine ältere Version von Sealpost, oder das Gerät hat seine Version seit 30 Tagen nicht gemeldet. Nachrichten dorthin warten hier bis zu 30 Tage.
    .action = Aktualisiere Sealpost auf { $name } und öffne es. Wenn es das Gerät nicht mehr gibt, entferne es aus der Gruppe.
issues-member-restored = { $messages ->
    [one] { $name } hat eine Nachricht von diesem Gerät verloren
   *[other] { $name } hat { $messages } Nachrichten von diesem Gerät verloren
}
    .why = Das Gerät wurde aus einer älteren Kopie seiner Daten wiederhergestellt. Wer eine solche Kopie gestohlen hat, sähe genauso aus.
    .action = Wenn du von der Wiederherstellung weißt, sende, was fehlt. Wenn nicht, entferne das Gerät aus der Gruppe.
issues-member-joined = { $messages ->
    [one] Eine Nachricht ist vielleicht auch für { $name }
   *[other] { $messages } Nachrichten sind vielleicht auch für { $name }
}
    .why = Dieses Gerät kannte es noch nicht und weiß nicht, ob es schon beigetreten war. Das klärt sich meist, sobald die anderen Geräte online sind.
    .action = Warte ab oder sende jetzt. Wenn du das hier abhakst, bekommt { $name } keine davon.
issues-send = Senden
issues-send-to = An { $name } senden
issues-member-missed = { $name } hat Nachrichten verpasst
    .why = Das Relay konnte sie für das Gerät nicht rechtzeitig annehmen. Sie sind in der Unterhaltung markiert.
    .action = Sende noch einmal, was noch wichtig ist.
issues-member-expired = { $count ->
    [one] Eine Nachricht an das Gerät ist nach 30 Tagen verfallen.
   *[other] { $count } Nachrichten an das Gerät sind nach 30 Tagen verfallen.
}
issues-missing = Vom { $from } bis zum { $until }
issues-unknown = Es geschah etwas, wofür diese Version keine Worte hat
    .why = Eine neuere Version von Sealpost hat es vermerkt.
    .action = Aktualisiere Sealpost, um zu lesen, was es war.

## Die Seite für Handys

page-opening = Wird geöffnet…
page-reload = Die Seite neu laden
page-start-title = Kopple zuerst dieses Handy
    .about = Öffne am Computer Sealpost und wähle „Gerät hinzufügen“. Scanne dann den QR-Code mit der Kamera dieses Handys.
    .lost = Schon einmal gekoppelt? Dann hat der Computer eine neue Adresse, oder der Browser hat die Daten dieser Seite gelöscht. Wähle am Computer unter „Handys“ „Neu koppeln“: Das Handy behält Namen und Einstellungen.
    .icon = Dieses Symbol hat eigene Daten, getrennt von denen des Browsers. Füge unten den Link eines Kopplungscodes ein. Ist das Handy im Browser gekoppelt, hole diesen Code am Computer unter „Handys“ mit „Neu koppeln“.
page-code-version = Der Code braucht eine andere Version
    .about = Er stammt von einer anderen Version von Sealpost als diese Seite. Aktualisiere Sealpost am Computer und zeige einen neuen Code.
    .server = Er stammt von einer anderen Version von Sealpost als diese Seite. Aktualisiere Sealpost am Computer und das Relay, falls es auf einem eigenen Server läuft. Zeige dann einen neuen Code.
page-code-damaged = Der Code ist unvollständig
    .about = Ein Teil ging auf dem Weg hierher verloren oder wurde verändert. Scanne den Code direkt vom Bildschirm, mit der Kamera des Handys.
page-storage-none = Dieser Browser bewahrt hier nichts auf
    .about = In einem privaten Fenster oder bei abgeschaltetem Speicher ginge verloren, was ankommt. Öffne die Seite in einem normalen Fenster: Zeige einen neuen Code und scanne ihn dort.
page-storage-broken = Etwas konnte nicht gespeichert werden
    .about = Der Speicher des Browsers funktioniert nicht. Nicht gespeicherte Nachrichten werden noch einmal geholt. Lade die Seite neu; wenn das nicht hilft, starte den Browser neu.
    .full = Das Handy ist voll. Nicht gespeicherte Nachrichten werden noch einmal geholt. Schaff Platz und lade die Seite neu.
page-scan-again = Zeige am Computer einen neuen Code und scanne ihn mit der Kamera dieses Handys.
page-paste = Oder die Adresse des Codes einfügen
    .about = Für diese Seite auf dem Startbildschirm: Richte die Kamera auf den Code und kopiere die Adresse, statt sie zu öffnen.
    .go = Koppeln
    .none = Das ist nicht die Adresse eines Kopplungscodes für ein Handy. Kopiere sie ganz und füge sie noch einmal ein.
    .elsewhere = Dieser Code führt zu einer anderen Adresse, als diese Seite hat. Öffne ihn im Browser und leg jene Seite auf den Startbildschirm.
page-trust = Kopple nur in einem Netz, dem du vertraust.
    .server = Diese Seite kommt von { $relay }. Kopple nur, wenn du dem Betreiber dieses Servers vertraust.

page-pairing-title = Kopplung mit { $desktop }
page-pairing-computer = dem Computer
page-step-relay = Das Relay erreichen
page-step-answer = Antwort von { $desktop }
page-step-compare = Die Ziffern vergleichen
page-step-confirm = Bei { $desktop } bestätigen
page-pairing-connecting = Das Relay wird gesucht…
page-pairing-waiting = Es fehlt die Antwort von { $desktop }. Lass den Code dort offen.
page-digits-title = Stehen diese Ziffern auch bei { $desktop }?
page-digits-label = Sechs Ziffern: { $digits }
page-digits-about = Weichen sie ab, hat sich vielleicht jemand dazwischengeschaltet. Dann wird nichts gekoppelt.
page-confirm-title = Jetzt bei { $desktop } bestätigen
    .about = Du hast gesagt, dass diese Ziffern übereinstimmen. Sobald das auch am Computer bestätigt ist, ist dieses Handy gekoppelt.
page-paired = Gekoppelt mit { $desktop }.

page-failed-expired = Dieser Code gilt nicht mehr
    .about = Ein Code gilt fünf Minuten und für ein Handy.
page-failed-ended = Die Kopplung wurde am Computer beendet
    .about = Sie wurde dort abgebrochen, hat zu lange gedauert, oder ein anderes Gerät hat denselben Code benutzt. Nichts wurde gekoppelt.
page-failed-different = Nichts wurde gekoppelt
    .about = Du hast gesagt, dass die Ziffern verschieden sind. Wenn nicht zwei Codes verwechselt wurden, hat vielleicht jemand in diesem Netz versucht, sich dazwischenzustellen.
    .server = Du hast gesagt, dass die Ziffern verschieden sind. Wenn nicht zwei Codes verwechselt wurden, hat sich vielleicht jemand dazwischengestellt, der den Code gesehen hat.
page-failed-other = Ein anderes Gerät hat diesen Code benutzt
    .about = Der Computer hat einem Gerät geantwortet, das nicht dieses Handy ist. Nichts wurde gekoppelt.
page-failed-forged = Eine Antwort war nicht echt
    .about = Es ließ sich nicht nachweisen, dass sie von dem Computer kam, der den Code gezeigt hat. Nichts wurde gekoppelt. Versuche es in einem Netz, dem du vertraust.
    .server = Es ließ sich nicht nachweisen, dass sie von dem Computer kam, der den Code gezeigt hat. Nichts wurde gekoppelt. Versuche es dort, wo niemand sonst den Code sieht.
page-failed-token = Das Relay kennt diesen Code anders
    .about = Etwas anderes hat auf dem Relay seinen Platz eingenommen. Nichts wurde gekoppelt.
page-failed-refused = Das Relay hat diese Seite nicht verstanden
    .about = Beide haben verschiedene Versionen. Lade die Seite neu; wenn das nicht hilft, aktualisiere Sealpost am Computer.
    .server = Beide haben verschiedene Versionen. Lade die Seite neu; wenn das nicht hilft, muss der Computer oder Server unter dieser Adresse aktualisiert werden.
page-replace-title = Dieses Handy ist schon mit { $desktop } gekoppelt
    .about = Um zurückzukommen, brauchst du keinen Code. Wenn du neu koppelst, werden die Nachrichten hier danach vom Handy entfernt; was noch wartet, wird aufgegeben. Wähle am selben Computer dieses Handy unter den sechs Ziffern, damit es Namen und Einstellungen behält.
page-replace-go = Neu koppeln
page-replace-keep = Meine Nachrichten öffnen

page-farewell-here = Dieses Handy ist entkoppelt
    .about = Sein Schlüssel und seine Nachrichten sind hier gelöscht. Der Computer erfährt es, sobald das Relay erreicht ist; lass diese Seite bis dahin möglichst offen.
page-farewell-there = Dieses Handy wurde am Computer entkoppelt
    .about = Sein Schlüssel und seine Nachrichten sind hier gelöscht. Am Computer sind alle Nachrichten noch da.
page-farewell-texts = Diese Texte hatten den Computer noch nicht erreicht. Kopiere, was du brauchst:
page-understood = Verstanden

page-groups-waiting = Es fehlt noch die Antwort von { $desktop }
    .about = Die Gruppen erscheinen hier, sobald der Computer sie schickt. Er muss eingeschaltet sein, und Sealpost muss laufen.
page-groups-none = Noch keine Gruppe zu sehen
    .about = Eine Gruppe erscheint hier, wenn sie mit diesem Handy geteilt ist. Welche geteilt sind, wählst du bei { $desktop } unter „Handys“.
page-group-not-connected = { $desktop } erreicht das Relay dieser Gruppe nicht
page-group-needs-you = Bei { $desktop } wirst du gebraucht
page-group-ended = In dieser Gruppe kann nichts mehr geschrieben werden
page-group-gone = Diese Gruppe ist nicht mehr mit diesem Handy geteilt.
page-to = An { $names }
    .everyone = An alle
    .count = An { $count } Geräte
    .undecided = Geräte wählen
    .unknown = Nicht an alle
page-to-sheet = Senden an
    .everyone = Alle
    .group = Die ganze Gruppe
    .readers = Der Computer dieses Handys, { $desktop }, kann alles lesen, was du sendest. Wählst du ein Handy, kann auch dessen Computer mitlesen.
    .done = Fertig
page-to-device = Computer
    .phone = Handy, gekoppelt mit { $computer }
    .outdated = Nicht verfügbar. Aktualisiere und starte Sealpost auf { $computer }.
    .gone = Nicht mehr in der Gruppe oder entkoppelt
page-to-problem = Wähle vor dem Senden, wer das bekommt.
    .reply = Du kannst nicht antworten, weil die anderen Geräte dieser Nachricht nicht mehr in der Gruppe sind.
    .gone = { $count ->
            [one] { $names } ist nicht mehr in der Gruppe oder wurde entkoppelt. Wähle neu, um zu senden.
           *[other] { $names } sind nicht mehr in der Gruppe oder wurden entkoppelt. Wähle neu, um zu senden.
        }
    .outdated = { $count ->
            [one] { $names } ist erst verfügbar, wenn Sealpost aktualisiert und gestartet wurde. Wähle neu, um zu senden.
           *[other] { $names } sind erst verfügbar, wenn Sealpost aktualisiert und gestartet wurde. Wähle neu, um zu senden.
        }
page-draft-stranded = Dieser Entwurf lässt sich von hier nicht zustellen. Kopiere, was du brauchst:
page-draft-unstored = Dieser Entwurf lässt sich nicht speichern. Vielleicht ist das Handy voll. Kopiere ihn, bevor du die Seite verlässt.
page-group-waiting = { $count ->
    [one] ein Text wartet hier
   *[other] { $count } Texte warten hier
}

page-connecting = Verbindung wird aufgebaut…
page-offline = Dieses Handy hat kein Netz. Was du schreibst, wartet hier und geht von selbst hinaus.
page-unreachable = Keine Verbindung zu { $desktop }. Vielleicht ist er aus oder hat eine neue Adresse. Was du schreibst, wartet auf diesem Handy.
    .server = Keine Verbindung zu { $relay }. Was du schreibst, wartet hier und geht von selbst hinaus.
page-busy = Das Relay ist ausgelastet. Was du schreibst, wartet hier und geht von selbst hinaus.
page-misbehaves = Was unter { $relay } antwortet, ergibt keinen Sinn. Was du schreibst, wartet hier; hält es an, sieh am Computer nach dem Relay.
    .server = Was unter { $relay } antwortet, ergibt keinen Sinn. Was du schreibst, wartet hier; hält es an, muss der Computer oder Server unter dieser Adresse geprüft werden.
page-refused-address = Das Relay antwortet unter dieser Adresse nicht mehr. Was du schreibst, wartet hier. Bleibt es so, scanne einen neuen Code.
page-not-understood = Das Relay und diese Seite haben verschiedene Versionen. Was du schreibst, wartet hier.
page-wrong-token = Etwas anderes hat auf dem Relay den Platz dieses Handys eingenommen. Kopple es neu.
page-blocked = { $desktop } hat eine Weile nichts abgeholt, und das Relay nimmt nichts mehr dafür an. Der Rest wartet hier.
page-unfetched = { $desktop } hat deine Nachrichten noch nicht abgeholt. Sie warten, bis Sealpost dort läuft und entsperrt ist.
page-unconfirmed = Das Relay hatte verloren, was es für dieses Handy aufbewahrte. Noch fehlt ein Zeichen von { $desktop }.
page-unconfirmed-long = Seit einer Woche gibt es kein Zeichen von { $desktop }. Kennt es dieses Handy nicht mehr, entkopple hier und kopple neu.
page-link-lost = Das Relay kennt dieses Handy nicht mehr. Es wurde bei { $desktop } entfernt, oder beide wurden 30 Tage nicht benutzt. Bleibt es so, entkopple hier und kopple neu.
page-newer = { $desktop } hat eine neuere Version als diese Seite. Lade sie neu.
page-skipped = { $count ->
    [one] Etwas, das für dieses Handy kam, war nicht zu lesen und wurde ausgelassen: Es wurde unterwegs beschädigt oder kam nicht von { $desktop }. Dort sind alle Nachrichten noch da. Hält es an, kopple dieses Handy neu.
   *[other] { $count } Dinge, die für dieses Handy kamen, waren nicht zu lesen und wurden ausgelassen: Sie wurden unterwegs beschädigt oder kamen nicht von { $desktop }. Dort sind alle Nachrichten noch da. Hält es an, kopple dieses Handy neu.
}
page-clock-ahead = Die Uhr dieses Handys geht um { $span } vor. Stell sie richtig, sonst verfällt zu früh, was wartet.
page-clock-behind = Die Uhr dieses Handys geht um { $span } nach. Stell sie richtig, solange diese Seite offen ist, sonst verfällt zu früh, was wartet.

page-text-waiting = Wartet auf diesem Handy
page-text-stored = Auf dem Relay, wartet auf { $desktop }
page-text-received = Bei { $desktop } angekommen
page-text-failed = Nicht zugestellt: { $reason }
page-text-retry = Noch einmal schreiben
    .to = Erneut senden an…
page-refused-not-member = { $desktop } ist nicht mehr in dieser Gruppe
page-refused-gone = die Gruppe ist beendet
page-refused-not-shared = die Gruppe ist nicht mit diesem Handy geteilt
page-refused-device-gone = ein Empfänger ist nicht mehr in der Gruppe oder wurde entkoppelt
page-refused-device-outdated = auf dem Computer eines Empfängers muss Sealpost aktualisiert und gestartet werden
page-refused-other = { $desktop } konnte ihn nicht annehmen
page-older-asked = Ältere Nachrichten werden von { $desktop } geholt…
page-older-waiting = Ältere Nachrichten liegen bei { $desktop }. Sie kommen mit der nächsten Antwort.
page-empty = Was du schreibst, geht zu { $desktop } und von dort in die Gruppe.
page-empty-new = Was du schreibst, bleibt auf { $desktop } und auf diesem Handy. Ein Computer, der später dazukommt, bekommt es nur, wenn du es teilst.
page-kept = Auf { $desktop } aufbewahrt
page-kept-for = Liegt auf { $desktop } für { $names } bereit
page-only = Nur { $desktop } und Handys
page-computers = { $count } Computer
page-cut = Das ist nur der Anfang. Der ganze Text liegt bei { $desktop }.
page-by-this-phone = Von diesem Handy
page-copy-failed = Kopieren ging nicht. Halte stattdessen den Text gedrückt.

page-passed-on = { $name } hat diese frühere Nachricht weitergegeben. Nur dieses Gerät bürgt für sie.
page-actions = Nachricht
    .open = Antworten, reagieren oder löschen
page-edit = Bearbeiten
    .title = Nachricht bearbeiten
page-reaction-other = Anderes Emoji eingeben
page-reaction-shared = Dieses Handy und { $desktop } teilen sich eine Reaktion.
page-reaction-invalid = Gib genau ein Emoji ein.
page-reaction-more = { $count } weitere
page-delete = Löschen…
    .title = Diese Nachricht löschen?
page-delete-here = Für mich löschen
    .about = Sie wird von { $desktop } und den zugehörigen Handys gelöscht. Andere Mitglieder behalten ihre Kopien.
page-delete-everyone = Für alle löschen
    .about = Die Geräte der anderen Mitglieder löschen sie auch, sobald sie verbunden sind. Jemand kann sie schon kopiert haben.
page-deleting = Wird gelöscht…
page-change-waiting = Wartet auf { $desktop }
page-declined-react = Reagieren ging nicht: { $reason }
page-declined-edit = Bearbeiten ging nicht: { $reason }
page-declined-delete = Löschen ging nicht: { $reason }
page-refused-message-gone = die ursprüngliche Nachricht wurde gelöscht
page-refused-not-own = die Nachricht wurde nicht auf diesem Handy geschrieben
page-refused-uploading = die Dateien sind noch nicht hinausgegangen
page-refused-not-emoji = eine Reaktion muss genau ein Emoji sein
page-line-added = { $other } hat { $who } hinzugefügt
page-line-joined = { $who } ist beigetreten
page-line-removed = { $other } hat { $who } entfernt
page-line-dropped = { $who } wurde entfernt
page-line-left = { $who } hat die Gruppe verlassen
page-line-renamed = { $other } heißt jetzt { $who }

page-phone-title = Dieses Handy
page-phone-with = Gekoppelt mit
page-phone-name = Heißt dort
page-phone-contact = Zuletzt gehört
page-phone-no-contact = Noch nie
page-phone-waiting = Wartet hier
page-phone-waiting-none = Nichts
page-phone-relay = Über
page-language = Sprache
page-language-phone = Wie das Handy
page-keep = Behalte diese Seite fürs nächste Mal
    .how = So geht’s
    .android = Öffne das Menü des Browsers (⋮) und wähle „Zum Startbildschirm hinzufügen“. Das Symbol öffnet diese Seite.
    .installable = Öffne das Menü des Browsers (⋮) und wähle „App installieren“ oder „Zum Startbildschirm hinzufügen“. Installiert öffnet sie auch ohne Netz, erscheint im Teilen-Menü und behält die Erlaubnis, dich zu benachrichtigen.
    .ios = Tippe auf Teilen, dann auf „Zum Home-Bildschirm“, und schalte „Als Web-App öffnen“ aus. Sonst startet das Symbol leer und ungekoppelt.
    .bookmark = Tippe auf Teilen, dann auf „Lesezeichen hinzufügen“. Eine App auf dem Home-Bildschirm kann dich auch benachrichtigen, startet aber leer: Wähle am Computer „Neu koppeln“, um dieses Handy dorthin umzuziehen.
    .other = Lege im Browser ein Lesezeichen für diese Seite an.
    .installed = Öffne sie mit ihrem Symbol auf dem Startbildschirm.
    .lost = Wenn du sie verlierst, wähle am Computer „Auf einem Handy öffnen“ und scanne diesen Code, oder tippe diese Adresse ein:
page-where = Wo möchtest du Sealpost nutzen?
    .about = Wähle jetzt: Der Browser und eine App auf dem Home-Bildschirm haben getrennte Daten, und nur eines von beiden wird gekoppelt.
    .browser = In diesem Browser koppeln
    .links = Hier empfohlen: Links, QR-Codes und ntfy öffnen alle den Browser.
    .silent = Das geht sofort, kann aber keine Benachrichtigungen zeigen.
    .private = In einem privaten Tab oder einem Fenster des Code-Scanners endet die Kopplung, wenn du es schließt. Scanne den Code mit der Kamera-App, um ihn in einem normalen Tab zu öffnen.
    .icon = Eine App auf dem Home-Bildschirm nutzen
    .saving = Sie öffnet ohne die Leisten des Browsers, aber das Sichern von Dateien kann dort scheitern.
    .notifies = Hier empfohlen: Nur diese App kann dich benachrichtigen.
    .copy = Kopplungslink kopieren
    .add = Tippe auf Teilen, dann auf „Zum Home-Bildschirm“.
    .paste = Öffne das neue Symbol und füge den Link dort ein, solange der Computer den Code noch zeigt.
page-not-private = Nutze einen normalen Tab. Ein privater Tab vergisst die Kopplung, wenn du ihn schließt.
page-moved = { $desktop } ist nicht erreichbar
    .open = Hilfe
    .wait = Prüfe, ob der Computer läuft, Sealpost dort geöffnet ist und dieses Handy im selben WLAN ist. Wartende Nachrichten gehen dann von selbst hinaus.
    .server = Prüfe, ob dieses Handy online ist und ob der Computer und sein Server laufen. Wartende Nachrichten gehen dann von selbst hinaus.
    .address = Wenn das alles stimmt, hat sich wohl die Adresse geändert, und diese Seite erreicht den Computer nicht mehr. Wähle am Computer unter „Handys“ „Neu koppeln“ und scanne den Code. Dieses Handy behält Namen und Einstellungen.
page-unsent = Diese Texte haben ihre Gruppe vielleicht nicht erreicht, und eine neue Kopplung nimmt sie nicht mit. Kopiere sie, bevor du diese Seite schließt oder neu lädst:
page-copy-all = Alle kopieren
page-network-title = In diesem Netz
    .about = Nachrichten sind zwischen diesem Handy und dem Computer versiegelt. Über http könnte aber jemand, der dieses Netz beherrscht, die Seite selbst beim Laden verändern. Benutze sie in Netzen, denen du vertraust.
page-server-title = Über HTTPS
    .about = Nachrichten sind zwischen diesem Handy und dem Computer verschlüsselt. Solange der Computer aus ist, kommt nichts Neues an, und was du schreibst, wartet auf diesem Handy oder auf dem Server der Gruppe. Wer die Adresse dieser Seite beherrscht, könnte die Seite verändern und mitlesen.
page-unpair = Dieses Handy entkoppeln
page-unpair-title = Dieses Handy von { $desktop } entkoppeln?
page-unpair-does = Der Schlüssel, die Nachrichten und alles, was hier noch wartet, werden von diesem Handy gelöscht, und der Computer erfährt es.
page-unpair-not = Am Computer wird nichts gelöscht, und was geschrieben wurde, bleibt in den Gruppen.
page-attach = Anhängen
page-attach-camera = Foto aufnehmen
page-attach-gallery = Fotos und Videos
page-attach-files = Dateien
page-attach-title = Dateien senden
page-attach-caption = Beschreibung hinzufügen
page-attach-remove = { $name } entfernen
page-attach-preparing = Wird vorbereitet…
page-attach-unreadable = { $name } lässt sich nicht lesen.
page-attach-too-many = Wähle höchstens { $count } Dateien auf einmal.
page-attach-too-large = Wähle höchstens { $size } auf einmal.
page-attach-caption-long = Die Beschreibung ist zu lang.
page-attach-location-removed = Standortdaten werden aus Fotos entfernt.
page-attach-location-unknown = Aus Videos und manchen Bildformaten lassen sich Standortdaten nicht entfernen.
page-attach-may-have-location = kann einen Standort enthalten
page-attach-keep-location = Standortdaten beibehalten
page-attach-paste = Bild einfügen
    .empty = In der Zwischenablage ist kein Bild. Kopiere zuerst eines.
    .refused = Der Browser hat das Einfügen nicht erlaubt. Versuche es erneut und erlaube es, oder füge das Bild ins Nachrichtenfeld ein.
page-file-total = { $count ->
    [one] 1 Datei, { $size }
   *[other] { $count } Dateien, { $size }
}
page-file-and-more = und { $count } weitere
page-file-open = Ansehen
page-file-save = Speichern
page-file-save-all = Alle speichern
page-file-save-share = Speichern oder teilen
page-file-browse = Dateien zeigen
page-file-more = Mehr zeigen
page-file-empty-folder = Dieser Ordner ist leer.
page-file-pick-again = Erneut wählen
page-file-progress = { $done } von { $total }
page-file-progress-label = Fortschritt
page-file-keep-open = Lass diese Seite offen. Nach dem Neuladen musst du die Datei erneut wählen.
page-file-needs-file = Der Browser hat die Datei nicht mehr. Wähle sie erneut, dann geht es an derselben Stelle weiter.
page-file-wrong-file = Das ist nicht dieselbe Datei. Wähle das Original, oder brich ab und beginne neu.
page-file-checking = Die Datei wird geprüft…
page-file-offline = Keine Verbindung zu { $desktop }. Es geht von selbst weiter.
page-file-fetching = { $desktop } lädt sie noch herunter…
page-file-passing-on = { $desktop } lädt sie auf das Relay hoch…
page-file-waiting-phone = Wartet auf den Rest vom Handy
page-file-waiting-sender = Wartet, bis der Absender den Rest hochlädt
page-file-waiting-relay = { $desktop } wartet auf das Relay der Gruppe
page-file-disk-full = Der Speicher von { $desktop } ist voll. Schaffe dort Platz, dann geht es weiter.
page-file-paused = Auf { $desktop } angehalten
page-file-cancelled = Abgebrochen
page-file-gone = Kein Gerät hat diese Datei mehr.
page-file-unknown = { $desktop } teilt diese Datei nicht mehr mit diesem Handy.
page-file-damaged = Die Datei ist beschädigt oder wurde verändert.
page-file-failed = Die Übertragung ist fehlgeschlagen. Näheres steht auf { $desktop }.
page-file-no-room = Dieser Browser hat keinen Platz für die Datei. Schaffe Platz und versuche es erneut.
page-file-not-stored = Dieser Browser konnte die Datei nicht speichern. Versuche es erneut, und nicht in einem privaten Tab.
page-file-no-image = Diese Datei lässt sich nicht als Bild zeigen. Du kannst sie trotzdem speichern.
page-file-large = Diese Datei ist vielleicht zu groß
    .about = Sie hat { $size }. Auf iPhone und iPad kann der Browser die Seite schließen, wenn mehr als etwa 200 MB gespeichert werden. Deine Nachrichten bleiben erhalten.
page-file-large-go = Trotzdem laden
page-refused-files-disabled = das Relay der Gruppe speichert keine Dateien
page-refused-files-large = zu groß für das Relay der Gruppe
page-refused-relay-old = das Relay der Gruppe braucht für Dateien ein Update
page-refused-disk-full = { $desktop } hat keinen Platz dafür
page-file-keep = Meldet der Browser einen unsicheren Download, wähle „Behalten“. Er warnt, weil diese Seite kein https hat.
page-file-keep-awake = Lass den Bildschirm bis zum Ende an. Diese Seite kann das hier nicht für dich tun.
page-file-share = Teilen
page-file-hold = Halte das Bild gedrückt, um es in „Fotos“ zu sichern.
page-album = { $count ->
    [one] 1 Foto
   *[other] { $count } Fotos
}
page-album-videos = { $count ->
    [one] 1 Video
   *[other] { $count } Videos
}
page-export-files = { $count } Dateien
page-export-ready = Bereit. Tippe, um fortzufahren.
page-export-part = { $done } von { $count } erledigt. Beim nächsten Tippen nimmt dieser Browser { $next }.
page-export-refused = Dieser Browser lehnt das Teilen ab, vielleicht wegen Typ oder Größe. Du kannst stattdessen speichern.
page-export-home-screen = Auf einer Seite vom Home-Bildschirm kann ein Download scheitern oder die Seite verdecken, bis du sie schließt und neu öffnest. Um ein Foto zu behalten, öffne es und halte es gedrückt.
page-export-busy = Warte auf den Browser …
page-play = Abspielen
page-play-unsupported = Dieser Browser kann diese Datei nicht abspielen. Speichere sie und öffne sie in einer anderen App.
page-play-sound-only = Dieser Browser kann nur den Ton abspielen. Speichere die Datei, um sie in einer anderen App anzusehen.
page-notify = Benachrichtigungen
    .off = Erfahre von neuen Nachrichten, während diese Seite geschlossen ist. Das läuft verschlüsselt über den Push-Dienst deines Browsers; er sieht die Zeitpunkte und die Netzwerkadresse von { $desktop }.
    .pending = Die Benachrichtigungen beginnen, sobald { $desktop } sie bestätigt.
    .on = { $desktop } benachrichtigt dieses Handy, während diese Seite geschlossen ist. Dafür muss der Computer eingeschaltet sein.
    .ntfy = { $desktop } benachrichtigt dieses Handy über die App ntfy, ohne Namen und Text.
    .denied = Benachrichtigungen sind für diese Seite blockiert. Erlaube sie in den Einstellungen des Browsers oder des Handys und komm dann hierher zurück.
    .https = Browser erlauben Benachrichtigungen nur über HTTPS. Lege auf { $desktop } eine HTTPS-Adresse für Handys fest und kopple neu, oder richte dort die App ntfy für dieses Handy ein.
    .home = Auf einem iPhone oder iPad gibt es Benachrichtigungen nur vom Startbildschirm aus. Wähle „Teilen“ und dann „Zum Home-Bildschirm“. Öffne diese Kopie und kopple sie mit einem neuen Code.
    .unsupported = Dieser Browser hat keine Push-Benachrichtigungen; ein iPhone braucht mindestens iOS 16.4. Du kannst stattdessen auf { $desktop } die App ntfy für dieses Handy einrichten.
    .groups = Benachrichtigen bei
page-notify-offer = Bei neuen Nachrichten benachrichtigen?
    .accept = Einschalten
page-notify-on = Benachrichtigungen einschalten
page-notify-off = Benachrichtigungen ausschalten
page-notify-ntfy = In der App ntfy abonnieren
page-notify-test = Test senden
    .accepted = Der Test ist unterwegs. Erscheint nichts, prüfe die Einstellungen des Handys für Benachrichtigungen.
page-notify-failed = { $desktop } hat für dieses Handy keine gültige Anmeldung beim Push-Dienst. Schalte die Benachrichtigungen aus und wieder ein.
    .permission = Benachrichtigungen wurden nicht erlaubt. Versuche es noch einmal und wähle „Erlauben“.
    .browser = Der Browser konnte die Benachrichtigungen nicht einrichten. Prüfe die Internetverbindung und ob sein Push-Dienst eingeschaltet ist, und versuche es noch einmal.
    .unlisted = Der Push-Dienst dieses Browsers ist auf { $desktop } nicht erlaubt. Füge ihn dort hinzu oder nimm einen anderen Browser.
    .rate = Es waren vorerst zu viele Benachrichtigungen. Versuche es später noch einmal.
    .refused = Der Dienst hat die Benachrichtigung abgelehnt. Wähle auf { $desktop } „Test senden“, um zu sehen, was zu tun ist.
    .unreachable = { $desktop } erreicht den Push-Dienst nicht. Prüfe dort die Internetverbindung und den Proxy.
page-incoming = Mit einer Gruppe teilen
    .about = Das kommt von einer anderen App oder Website. Es bleibt auf diesem Handy, bis du es sendest.
    .send = An { $group } senden
    .preview = An { $group } senden…
    .discard = Verwerfen
    .waiting = Etwas, das du geteilt hast, wartet noch.
    .open = Anzeigen
page-incoming-refused = Nicht geteilt
    .empty = Die andere App hat weder Text noch Dateien übergeben. Öffne stattdessen eine Gruppe und wähle „Anhängen“.
    .expired = Etwas, das du früher geteilt hast, hat hier länger als einen Tag gewartet und wurde verworfen. Teile es noch einmal, wenn du es noch brauchst.
    .failed = Diese Seite konnte es nicht annehmen, und keine Gruppe hat es bekommen. Teile es noch einmal, oder öffne eine Gruppe und wähle „Anhängen“.
    .room = Dieser Browser hat dafür keinen Platz. Gib Speicher frei, oder öffne eine Gruppe und wähle „Anhängen“.
    .queue = Es warten schon zu viele geteilte Inhalte. Sende oder verwirf sie und teile das dann noch einmal.
    .large = Du kannst bis zu { $size } auf einmal teilen. Für mehr öffne eine Gruppe und wähle „Anhängen“.
    .unpaired = Dieses Handy ist mit keinem Computer gekoppelt. Kopple es und teile dann noch einmal.

by-code-title = Mit einem Code senden oder empfangen
by-code-about = Die andere Seite braucht keine Gruppe, nur Sealpost oder ein Magic-Wormhole-Programm wie Warp.
by-code-send = Senden
by-code-send-more = Etwas anderes senden
by-code-receive = Empfangen
by-code-receive-button = Empfangen
by-code-way = Nur eine Datei oder ein Text?
by-code-text = Oder sende einen Text
by-code-drop = oder hier ablegen
by-code-one-folder = Sie kommen zusammen in einem Ordner an.
by-code-location-shared = { $count ->
    [one] Die andere Seite kann herausfinden, wo das Foto aufgenommen wurde.
   *[other] Die andere Seite kann herausfinden, wo { $count } Fotos aufgenommen wurden.
}
by-code-get-code = Code holen
by-code-relay-here = Dieser Computer
    .on = Für jemanden in deinem Netzwerk.
    .off = Für jemanden in deinem Netzwerk. Schaltet das eingebaute Relay ein.
by-code-public = Öffentliche Server von Magic Wormhole
    .about = Standard anderer Programme. Die Server sehen Adressen, Zeiten und Größen, keine Inhalte.
    .where = In Sealpost wählt sie „Öffentliche Server von Magic Wormhole“. Andere Programme brauchen nur den Code.
    .link = Die öffentlichen Server von Magic Wormhole nutzen, die dieser Link braucht
by-code-address-hint = Ein Relay, das ihr beide erreicht, etwa relay.example.org.
by-code-link-relay = Dieser Link nutzt das Relay { $relay }.
by-code-share = Gib der anderen Seite den Link oder diesen Code:
by-code-where = Zum Code gibt sie die Adresse { $relay } ein.
by-code-tell = Andere Magic-Wormhole-Programme finden dieses Relay unter
by-code-copy-link = Link kopieren
by-code-copy = Text kopieren
by-code-keep-open = Du kannst diese Seite verlassen. Die Übertragung bricht ab, wenn du Sealpost beendest oder vor der Annahme der Dateien sperrst.
by-code-waiting = Warten auf die andere Seite …
by-code-unanswered = Die andere Seite muss noch annehmen …
by-code-unconfirmed = Die andere Seite speichert noch …
by-code-uploading = Wird übertragen
by-code-downloading = Wird empfangen
by-code-direct = Direkte Verbindung
by-code-relayed = Über ein Relay
by-code-delivered = Zugestellt
by-code-failed = Nicht übertragen
by-code-offered = Möchtest du das empfangen?
    .about = Noch wurde nichts geladen. Nimm nur an, was du erwartest. Die andere Seite sieht unter Umständen deine Netzwerkadresse.
by-code-save-to = Ordner wählen …
by-code-decline = Ablehnen
by-code-passing = Der Code stimmt. Der Text ist unterwegs …
by-code-done = Die andere Seite hat den Text.
by-code-again = Anderen Code eingeben
by-code-code-hint = Von der anderen Seite, etwa 7-velvet-cottage-abbey. Du siehst Name und Größe einer Datei, bevor du sie annimmst.
by-code-literal = Den Code genau so verwenden, wie ich ihn getippt habe
    .about = Wähle das nur, wenn die andere Seite den Code selbst ausgedacht hat. Ein Code erlaubt einen Versuch.
by-code-arrived = Text empfangen
by-code-receiving = Der Code stimmt. Warten auf die andere Seite …
