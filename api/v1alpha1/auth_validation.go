package v1alpha1

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// mostCallers is a bound of the schema.
const mostCallers = 32

// validateAccess checks intake.tls and intake.auth. It stops at the first invalid caller, so that the errors fit into a condition's message.
func (s *ProducerSpec) validateAccess(intake *field.Path) (errs field.ErrorList) {
	if tls := s.Intake.TLS; tls != nil {
		errs = objectName(intake.Child("tls", "secretName"), tls.SecretName, "a Secret in the same namespace, such as jobs-https")
	}
	auth, path := s.Intake.Auth, intake.Child("auth")
	switch {
	case auth == nil:
		return errs
	case s.Template != nil && s.Template.Spec.HostNetwork:
		return append(errs, field.Forbidden(path, "cannot be used with hostNetwork, which opens the admin port to the node; remove one of the fields"))
	case len(auth.Callers) > mostCallers:
		return append(errs, field.TooMany(path.Child("callers"), len(auth.Callers), mostCallers))
	case auth.APIKeysSecretName != "":
		errs = append(errs, objectName(path.Child("apiKeysSecretName"), auth.APIKeysSecretName, "a Secret in the same namespace, such as jobs-keys")...)
	}
	for i, c := range auth.Callers {
		if c.APIKey != "" && auth.APIKeysSecretName == "" {
			return append(errs, field.Required(path.Child("apiKeysSecretName"), "a caller with apiKey needs the name of the Secret that has this entry"))
		}
		if invalid := c.validate(path.Child("callers").Index(i)); len(invalid) > 0 {
			return append(errs, invalid[0])
		}
	}
	return errs
}

func (c Caller) validate(path *field.Path) (errs field.ErrorList) {
	kinds := slices.DeleteFunc([]bool{c.ServiceAccount != nil, c.APIKey != "", c.OwnNamespace, c.Anyone}, func(set bool) bool { return !set })
	switch account := c.ServiceAccount; {
	case len(kinds) != 1:
		errs = append(errs, field.Invalid(path, field.OmitValueType{},
			"must have exactly one of ownNamespace: true, serviceAccount, apiKey and anyone: true, such as {serviceAccount: {name: web}, roles: [Submit]}"))
	case !c.hasCredentials():
	case account != nil && account.Namespace != "" && len(validation.IsDNS1123Label(account.Namespace)) > 0:
		errs = append(errs, field.Invalid(path.Child("serviceAccount", "namespace"), account.Namespace, "must be the lower-case name of one namespace, such as shop"))
	case account != nil:
		errs = objectName(path.Child("serviceAccount", "name"), account.Name, "one ServiceAccount without its namespace, such as web")
	case len(validation.IsConfigMapKey(c.APIKey)) > 0 || c.APIKey[0] == '.':
		errs = append(errs, field.Invalid(path.Child("apiKey"), field.OmitValueType{}, "must be the name of an entry in the Secret, such as partner, and not the key itself"))
	}
	if len(c.Roles) == 0 {
		errs = append(errs, field.Required(path.Child("roles"), "must have one or more of Submit, Read and Operate"))
	}
	for i, role := range c.Roles {
		errs = append(errs, oneOf(path.Child("roles").Index(i), role, CallerSubmit, CallerRead, CallerOperate)...)
	}
	return errs
}

func (c Caller) hasCredentials() bool { return !c.OwnNamespace && !c.Anyone }

func objectName(path *field.Path, name, of string) field.ErrorList {
	if len(validation.IsDNS1123Subdomain(name)) == 0 {
		return nil
	}
	return field.ErrorList{field.Invalid(path, name, "must be the lower-case name of "+of)}
}

func (s *ProducerSpec) accessWarnings() []string {
	switch auth := s.Intake.Auth; {
	case auth == nil || s.Intake.TLS != nil:
	case slices.ContainsFunc(auth.Callers, Caller.hasCredentials):
		return []string{"spec.intake.auth has callers, and their credentials travel in clear text: set spec.intake.tls, unless the network is encrypted"}
	case len(s.SourceList()) > 0:
		return []string{"the relays of spec.sources send their tokens in clear text: set spec.intake.tls, unless the network is encrypted"}
	}
	return nil
}
