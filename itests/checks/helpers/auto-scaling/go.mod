module e2d.crit.sh/auto-scaling

go 1.26.0
