package main

var cases = []struct {
	name, summary string
	setup         setup
	play          func(*trial)
}{
	{"terminate-first", "Without hooks, an instance is terminated and replaced every 60 s.",
		setup{zones: "abc"}, pacedRefresh(terminateFirst)},
	{"launch-first", "The same, but the new instance comes first.",
		setup{zones: "abc"}, pacedRefresh(launchFirst)},
	{"hooks-terminate-first", "With hooks and 1 GB, two refreshes without a warm-up pause writes for at most 2 s.",
		setup{zones: "abc", hooks: true, large: true}, hookedRefresh(terminateFirst)},
	{"hooks-launch-first", "The same, but the new instance comes first.",
		setup{zones: "abc", hooks: true, large: true}, hookedRefresh(launchFirst)},
	{"user-data", "The user data makes one of the nodes under systemd. It sends an alert and is replaced. Then the group is scaled to zero and back.",
		setup{zones: "abc", hooks: true, userData: true}, lifeOfUserData},
	{"earlier-terminate-first", "Every 60 s, an instance of 7d19fb9d is replaced by one of this version.",
		setup{zones: "abc", earlier: true}, pacedRefresh(terminateFirst)},
	{"earlier-launch-first", "The same, but the new instance comes first.",
		setup{zones: "abc", earlier: true}, pacedRefresh(launchFirst)},
	{"scale-in", "A scale-in from five instances to three picks two voters.", setup{zones: "aabbc"}, scaleIn},
	{"hooks-scale-in", "The same with hooks.", setup{zones: "aabbc", hooks: true}, scaleIn},
	{"zero", "The group is scaled to zero and back, and has every write.", setup{zones: "abc"}, scaleToZero},
	{"hooks-zero", "The same with hooks.", setup{zones: "abc", hooks: true}, scaleToZero},
	{"spot", "The leader hands over within the two minutes of a spot notice.", setup{zones: "abc"}, spot},
	{"reboot", "The leader reboots beside a spare, and keeps its seat and its data.", setup{zones: "aabc"}, reboot},
	{"warm-pool", "An instance takes a free seat only when it leaves the warm pool.", setup{zones: "abc", hooks: true}, warmPool},
	{"one-notice", "A cluster of one is replaced without hooks.", setup{zones: "a", size: 1}, pacedRefresh(launchFirst)},
	{"one-hooks", "With hooks, it is terminated before its replacement runs.", setup{zones: "a", size: 1, hooks: true}, pacedRefresh(terminateFirst)},
	{"one-leave", "It hands over to its spare on e2d leave.", setup{zones: "a", size: 1}, leave},
	{"zones", "Instances in a, a, b and c have a voter in each zone, and outlive the loss of a.", setup{zones: "aabc"}, loseZone},
	{"killed", "The leader is killed beside a spare, and three voters serve within 30 s.", setup{zones: "aabc"}, killOne},
	{"tags", "The same with aws/tags, and only its right.", setup{zones: "aabc", byTags: true}, killOne},
	{"two-killed", "The cluster serves within a minute of the replacements' start.", setup{zones: "abc"}, killTwo},
	{"all-killed", "New nodes serve within a minute.", setup{zones: "abc"}, killAll},
	{"all-killed-heard", "The same beside two spares that had heard the voters.", setup{zones: "aabbc"}, killAll},
	{"stopped", "An empty node waits for a stopped instance, which comes back with every write. Later, e2d forget gives it up.",
		setup{zones: "a", size: 1}, stopAll},
	{"all-stopped", "The same with three nodes and aws/tags.", setup{zones: "abc", byTags: true}, stopAll},
	{"survivor", "A survivor stores its writes before it is killed too.", setup{zones: "abc"}, killSurvivor},
	{"bad-seats", "A platform that is silent, throttles, lists nobody or lags costs no seat.", setup{zones: "aabc"}, badSeats},
	{"bad-recovery", "Nor does it start a recovery while two voters are cut off.", setup{zones: "aabbc"}, badRecovery},
}
