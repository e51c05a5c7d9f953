module e2d.crit.sh/auto-scaling

go 1.27.0
