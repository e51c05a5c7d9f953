module e2d.crit.sh/group-player

go 1.27.0
